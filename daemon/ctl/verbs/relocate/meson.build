ctl_sources += files(
  'check.c',
  'clean-up.c',
  'compare.c',
  'connect.c',
  'daemons.c',
  'export.c',
  'step.c',
  'verb.c',
)
