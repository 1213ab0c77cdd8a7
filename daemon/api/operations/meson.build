core_sources += files(
  'access-reviews.c',
  'approvals.c',
  'draft.c',
  'fresh.c',
  'logs.c',
  'operations.c',
  'previews.c',
  'targets.c',
)
