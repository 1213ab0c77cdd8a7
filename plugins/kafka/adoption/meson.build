kafka_sources += files(
  'checks.c',
  'expiry.c',
  'frozen.c',
  'hosts.c',
  'listeners.c',
  'nodes.c',
  'options.c',
  'traffic.c',
)
