# A member opens a room, and sends a message every two seconds. Each event must arrive once and in order.
config:
    target: "{{ $env.HUBBUB_URL }}"
    processor: ./steps.mjs
    phases:
        - duration: "{{ $env.DURATION }}"
          arrivalRate: "{{ $env.RATE }}"
    plugins:
        ensure:
            conditions:
                - expression: vusers.failed == 0 and vusers.completed > 0
            thresholds:
                - hubbub.send.p99: 500
                - hubbub.delivery.p99: 500
scenarios:
    - name: talk
      flow:
          - function: chooseAccount
          - function: open
          - count: 5
            loop:
                - function: say
                - think: 2
          - function: close
