core_sources += files(
  'api.c',
  'routes.c',
)

# From the bottom up.
subdir('formats')
subdir('http')
subdir('call')
subdir('access')
subdir('objects')
subdir('discovery')
subdir('operations')
