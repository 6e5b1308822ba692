# A comment.
password: hunter2
"20": b
"3": a
numbers: [0, -7, 1.5, 1e21, 0.0000001, 9007199254740993]
strings: ["yes", "010", "0X1F", "1_0e3", "", "null", "2020-01-01", "grüße 🔑", "a\u2028b", "ENC"]
others: [true, false, null, {}, [], 2020-01-01T01:00:00Z]
"on": |
  two
    lines
list:
  # A comment in a list.
  - &first {name: a, port: 1} # A comment after a value.
  - <<: *first
    name: b
