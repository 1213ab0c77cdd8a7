golden_tests += [
  'adopt-inspect',
  'ca-keys',
  'fields',
  'growth',
  'mutations',
  'parity',
  'plans',
]
