kafka_sources += files(
  'limits.c',
  'options.c',
  'overlap.c',
  'policy.c',
  'rules.c',
  'summary.c',
  'survey.c',
)
