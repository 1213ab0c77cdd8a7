core_sources += files(
  'api.c',
)

subdir('discovery')
subdir('http')
subdir('objects')
subdir('operations')
