ctl_sources += files(
  'checks.c',
  'ensemble.c',
  'found.c',
  'jaas.c',
  'java.c',
  'listeners.c',
  'login.c',
  'options.c',
  'pools.c',
  'report.c',
  'translate.c',
)
