kafka_sources += files(
  'acl.c',
  'ca-key.c',
  'secret.c',
  'spec.c',
  'user.c',
)
