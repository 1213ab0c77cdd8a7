library_sources += files(
  'alloc.c',
  'buf.c',
  'clock.c',
  'error.c',
  'file.c',
  'log.c',
  'pattern.c',
  'pkcs8.c',
  'str.c',
)
