core_sources += files(
  'call.c',
  'hidden.c',
  'kinds.c',
  'match.c',
)
