core_sources += files(
  'discovery.c',
)
