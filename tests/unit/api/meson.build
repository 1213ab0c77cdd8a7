test_support_sources += files(
  'fixture.c',
)

unit_tests += [
  'api/api',
  'api/data',
  'api/draft',
  'api/http-server',
  'api/options',
  'api/resources',
  'api/watch',
  'api/wishes',
]
