# A member searches five times. A search without a hit fails.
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
                - http.response_time.p95: 500
scenarios:
    - name: search
      flow:
          - function: chooseAccount
          - count: 5
            loop:
                - function: chooseWord
                - get:
                      url: /v1/search?q={{ word }}
                      headers: { authorization: "Bearer {{ token }}" }
                      capture: { json: "$.items[0]", as: hit }
                - think: 1
