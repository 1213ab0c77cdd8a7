kafka_sources += files(
  'entries.c',
  'leftovers.c',
  'privileged.c',
  'report.c',
  'rights.c',
  'rollout.c',
  'user.c',
)
