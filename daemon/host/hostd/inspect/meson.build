host_sources += files(
  'ask.c',
  'inspect.c',
  'node-files.c',
  'process.c',
)
