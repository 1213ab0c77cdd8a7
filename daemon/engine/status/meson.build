core_sources += files(
  'columns.c',
  'failed.c',
  'missing.c',
  'progress.c',
  'status.c',
  'stop.c',
  'verdict-failures.c',
  'verdict.c',
  'waits.c',
  'write.c',
)
