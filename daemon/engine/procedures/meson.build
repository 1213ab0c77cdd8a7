core_sources += files(
  'cancel.c',
  'compute.c',
  'procedures.c',
  'remedies.c',
)
