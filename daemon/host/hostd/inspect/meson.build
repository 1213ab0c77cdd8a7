host_sources += files(
  'inspect.c',
  'node-files.c',
)
