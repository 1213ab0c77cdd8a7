kafka_sources += files(
  'entries.c',
  'kept.c',
  'leftovers.c',
  'privileged.c',
  'report.c',
  'revoked.c',
  'rights.c',
  'rollout.c',
  'user.c',
)
