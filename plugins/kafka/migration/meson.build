kafka_sources += files(
  'adopted.c',
  'compare.c',
  'controllers.c',
  'modes.c',
  'phases.c',
  'znodes.c',
)
