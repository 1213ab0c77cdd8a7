core_sources += files(
  'back.c',
  'facts.c',
  'forward.c',
  'reversible.c',
  'take-over.c',
)
