connect_sources += files(
  'actions.c',
  'change.c',
  'connector.c',
  'defaults.c',
  'mirror.c',
  'resource.c',
  'secrets.c',
  'spec.c',
)
