host_sources += files(
  'admit.c',
  'directories.c',
  'observe.c',
  'steps.c',
)
