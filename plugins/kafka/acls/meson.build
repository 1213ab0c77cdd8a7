kafka_sources += files(
  'entries.c',
  'leftovers.c',
  'report.c',
  'rights.c',
  'rollout.c',
  'user.c',
)
