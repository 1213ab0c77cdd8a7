core_sources += files(
  'options.c',
  'resources.c',
  'secrets.c',
  'selector.c',
  'watch.c',
)
