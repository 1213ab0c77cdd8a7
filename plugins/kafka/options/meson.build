kafka_sources += files(
  'authorizer.c',
  'options.c',
  'retention.c',
  'table.c',
  'topic-table.c',
)
