core_sources += files(
  'approvals.c',
  'change.c',
  'facts.c',
  'follow.c',
  'plan.c',
)
