ctl_sources += files(
  'backup.c',
  'metrics-port.c',
  'rotation.c',
  'verb.c',
)
