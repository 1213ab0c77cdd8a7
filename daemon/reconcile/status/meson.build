core_sources += files(
  'carry.c',
  'conditions.c',
  'judge.c',
  'judgement.c',
  'missing.c',
  'nodes.c',
  'standing.c',
  'verdict.c',
)
