unit_tests += [
  'base/alloc',
  'base/buf',
  'base/dates',
  'base/deadline',
  'base/error',
  'base/file',
  'base/format',
  'base/log',
  'base/pattern',
  'base/quantity',
  'base/str',
  'base/utf8',
]
