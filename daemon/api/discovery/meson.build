core_sources += files(
  'discovery.c',
  'schemas.c',
  'swagger.c',
)
