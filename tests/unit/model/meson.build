unit_tests += [
  'model/core-kinds',
  'model/document',
  'model/facts',
  'model/unknown',
  'model/manifests',
  'model/packed',
  'model/records',
  'model/standstill',
]
