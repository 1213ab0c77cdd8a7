kafka_sources += files(
  'check.c',
  'defaults.c',
  'deletion.c',
  'drift.c',
  'import.c',
  'loss.c',
  'merge.c',
  'replicas.c',
  'spec.c',
  'state.c',
  'team.c',
  'topic.c',
)
