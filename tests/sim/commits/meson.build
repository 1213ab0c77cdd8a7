sim_sources += files(
  'generate.c',
  'oracle.c',
  'promises.c',
  'run.c',
  'sets.c',
)
