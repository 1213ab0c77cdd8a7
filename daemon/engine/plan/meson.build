core_sources += files(
  'approvals.c',
  'bindings.c',
  'change.c',
  'facts.c',
  'follow.c',
  'plan.c',
  'users.c',
)
