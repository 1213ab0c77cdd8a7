kafka_sources += files(
  'adopted.c',
  'compare.c',
  'controllers.c',
  'dynamic-quorum.c',
  'modes.c',
  'phases.c',
  'znodes.c',
)
