kafka_sources += files(
  'acl.c',
  'ca-key.c',
  'drift.c',
  'secret.c',
  'spec.c',
  'user.c',
)
