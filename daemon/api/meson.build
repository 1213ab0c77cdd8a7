core_sources += files(
  'api.c',
  'call.c',
  'match.c',
  'routes.c',
)

subdir('discovery')
subdir('http')
subdir('objects')
subdir('operations')
