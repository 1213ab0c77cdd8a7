kafka_sources += files(
  'leftovers.c',
  'report.c',
  'rights.c',
  'rollout.c',
  'user.c',
)
