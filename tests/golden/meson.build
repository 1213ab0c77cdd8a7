golden_tests += [
  'adopt-inspect',
  'fields',
  'growth',
  'mutations',
  'parity',
  'plans',
]
