kafka_sources += files(
  'checks.c',
  'frozen.c',
  'kept.c',
  'listeners.c',
  'nodes.c',
  'options.c',
  'spec.c',
  'traffic.c',
)
