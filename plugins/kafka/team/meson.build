kafka_sources += files(
  'limits.c',
  'options.c',
  'overlap.c',
  'refused.c',
  'report.c',
  'rules.c',
  'summary.c',
  'survey.c',
)
