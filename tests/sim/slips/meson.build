sim_sources += files(
  'advice.c',
  'clusters.c',
  'commands.c',
  'faults.c',
  'fields.c',
  'generate.c',
  'issuers.c',
  'names.c',
  'progress.c',
  'run.c',
  'steps.c',
  'stories.c',
)
