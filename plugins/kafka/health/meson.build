kafka_sources += files(
  'health.c',
  'look.c',
  'pace.c',
  'stop.c',
)
