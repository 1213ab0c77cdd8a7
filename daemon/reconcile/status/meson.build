core_sources += files(
  'conditions.c',
  'judge.c',
  'judgement.c',
  'missing.c',
  'nodes.c',
  'standing.c',
  'verdict.c',
)
