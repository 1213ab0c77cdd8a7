zookeeper_sources += files(
  'config.c',
  'desired.c',
  'foreign.c',
  'health.c',
  'inherited.c',
  'objects.c',
  'plugin.c',
  'scaling.c',
  'spec.c',
)
