kafka_sources += files(
  'former.c',
  'heirs.c',
  'limits.c',
  'options.c',
  'overlap.c',
  'passwords.c',
  'refused.c',
  'report.c',
  'revoke.c',
  'rules.c',
  'summary.c',
  'survey.c',
)
