core_sources += files(
  'draft.c',
  'fresh.c',
  'logs.c',
  'operations.c',
)
