kafka_sources += files(
  'leftovers.c',
  'privileged.c',
  'report.c',
  'revoked.c',
  'rollout.c',
)
