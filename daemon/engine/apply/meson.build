core_sources += files(
  'apply.c',
  'edit.c',
  'entities.c',
  'issue.c',
  'remove.c',
  'sign.c',
  'stuck.c',
  'summaries.c',
)
