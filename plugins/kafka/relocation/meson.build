kafka_sources += files(
  'checks.c',
  'drain.c',
  'outer-limits.c',
  'outer.c',
  'phases.c',
  'progress.c',
  'side.c',
  'source.c',
  'steps.c',
  'target.c',
)
