zookeeper_sources += files(
  'config.c',
  'desired.c',
  'health.c',
  'objects.c',
  'plugin.c',
  'scaling.c',
  'spec.c',
)
