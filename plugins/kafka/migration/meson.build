kafka_sources += files(
  'compare.c',
  'modes.c',
  'phases.c',
  'znodes.c',
)
