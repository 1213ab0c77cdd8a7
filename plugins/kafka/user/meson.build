kafka_sources += files(
  'acl.c',
  'ca-key.c',
  'drift.c',
  'hand-over.c',
  'quota.c',
  'revoked.c',
  'secret.c',
  'spec.c',
  'team.c',
  'user.c',
)
