ctl_sources += files(
  'backup.c',
  'metrics-port.c',
  'verb.c',
)
