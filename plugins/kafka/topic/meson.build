kafka_sources += files(
  'check.c',
  'import.c',
  'loss.c',
  'merge.c',
  'replicas.c',
  'spec.c',
  'topic.c',
)
