host_sources += files(
  'admit.c',
  'directories.c',
  'former.c',
  'observe.c',
  'steps.c',
)
