core_sources += files(
  'adoption.c',
  'freeze.c',
  'moves.c',
  'phases.c',
)
