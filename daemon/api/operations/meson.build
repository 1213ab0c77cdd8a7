core_sources += files(
  'fresh.c',
  'logs.c',
  'operations.c',
)
