ctl_sources += files(
  'errors.c',
  'search.c',
  'verb.c',
)
