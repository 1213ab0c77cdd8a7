kafka_sources += files(
  'secret.c',
  'spec.c',
  'values.c',
)
