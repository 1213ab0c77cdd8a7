kafka_sources += files(
  'credentials.c',
  'secret.c',
  'spec.c',
  'values.c',
)
