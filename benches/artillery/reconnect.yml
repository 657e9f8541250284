# A member loses the connection three times while others talk, and must miss nothing.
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
                - hubbub.reconnect.p95: 1000
scenarios:
    - name: reconnect
      flow:
          - function: chooseAccount
          - function: open
          - count: 3
            loop:
                - function: close
                - think: 2
                - function: resume
                - function: say
          - function: close
