core_sources += files(
  'events.c',
  'namespaces.c',
  'options.c',
  'patch.c',
  'present.c',
  'resources.c',
  'secret-patch.c',
  'secrets.c',
  'selector.c',
  'watch.c',
)
