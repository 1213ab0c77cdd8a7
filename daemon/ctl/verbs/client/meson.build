ctl_sources += files(
  'formats.c',
  'values.c',
  'verb.c',
  'write.c',
)
