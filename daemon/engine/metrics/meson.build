core_sources += files(
  'export.c',
  'notes.c',
  'samples.c',
  'targets.c',
  'tenants.c',
)
