kafka_sources += files(
  'checks.c',
  'expiry.c',
  'frozen.c',
  'hosts.c',
  'kept.c',
  'listeners.c',
  'nodes.c',
  'options.c',
  'retention.c',
  'spec.c',
  'traffic.c',
)
