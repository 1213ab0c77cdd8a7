core_sources += files(
  'before.c',
  'codes.c',
  'findings.c',
  'flaws.c',
  'home.c',
  'listing.c',
  'mend.c',
  'pass.c',
  'print.c',
  'refusals.c',
  'world.c',
)
