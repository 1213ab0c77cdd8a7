core_sources += files(
  'applies.c',
  'queue.c',
  'timers.c',
)
