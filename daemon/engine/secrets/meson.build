core_sources += files(
  'aside.c',
  'hand-over.c',
  'secrets.c',
)
