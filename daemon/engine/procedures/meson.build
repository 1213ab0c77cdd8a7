core_sources += files(
  'compute.c',
  'procedures.c',
)
