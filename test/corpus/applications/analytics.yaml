# Figures about visitors: long environment, numbers in all their spellings.
services:
  web:
    image: example/analytics:v2.1
    entrypoint: /entrypoint.sh run
    environment:
      INT: 1000
      NEGATIVE: -1
      FLOAT: 0.75
      ROUND: 1.0
      HEX: 0x1F
      OCTAL: 0644
      BINARY: 0b101
      THOUSANDS: 1_000
      LARGE: 1234567.5
      SMALL: 0.00001
      ANSWER: 'yes'
      SWITCH: 'off'
      QUOTED: '0755'
      SHORTENED: 1.10
      BIG: 12345678901234567890
      TEXT: plain text with spaces
      HASH: 'a # no comment'
      COLON: 'a: b'
      TILDE: '~'
      UNICODE: 'grüß dich ✓ 😀'
      MULTILINE: |
        one
          two
        three
      FOLDED: >-
        one
        two
      EMPTY: ''
      JSON: '{"a": [1, 2], "b": "$$x"}'
      BACKSLASH: 'C:\path\n'
    labels:
      number: 5
      flag: 'true'
      empty:
      list: a,b
    deploy: { labels: { ratio: 1.5, shown: 'true' } }
