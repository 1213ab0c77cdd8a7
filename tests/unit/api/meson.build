test_support_sources += files(
  'fixture.c',
)

unit_tests += [
  'api/access',
  'api/api',
  'api/data',
  'api/draft',
  'api/formats',
  'api/http-server',
  'api/options',
  'api/resources',
  'api/watch',
  'api/wishes',
]
