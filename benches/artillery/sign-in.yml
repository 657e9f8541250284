# A member signs in with a password, opens a room, and signs out.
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
                - http.response_time.p95: 1000
                - hubbub.open.p95: 1000
scenarios:
    - name: sign-in
      flow:
          - function: chooseAccount
          - post:
                url: /v1/auth/login
                json: { name: "{{ name }}", password: "{{ password }}" }
                capture: { json: $.access_token, as: token }
          - function: open
          - function: close
          - post:
                url: /v1/auth/logout
                headers: { authorization: "Bearer {{ token }}" }
