core_sources += files(
  'before.c',
  'findings.c',
  'pass.c',
  'print.c',
  'world.c',
)
