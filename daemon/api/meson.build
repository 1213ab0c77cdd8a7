core_sources += files(
  'api.c',
  'call.c',
  'match.c',
  'routes.c',
)

subdir('access')
subdir('discovery')
subdir('formats')
subdir('http')
subdir('objects')
subdir('operations')
