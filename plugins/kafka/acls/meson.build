kafka_sources += files(
  'entries.c',
  'kept.c',
  'leftovers.c',
  'privileged.c',
  'report.c',
  'rights.c',
  'rollout.c',
  'user.c',
)
