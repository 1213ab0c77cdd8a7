kafka_sources += files(
  'checks.c',
  'phases.c',
  'progress.c',
  'side.c',
  'source.c',
  'steps.c',
  'target.c',
)
