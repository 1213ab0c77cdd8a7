core_sources += files(
  'review.c',
  'serial.c',
)
