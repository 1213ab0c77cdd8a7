kafka_sources += files(
  'former.c',
  'heirs.c',
  'passwords.c',
  'refused.c',
  'report.c',
  'revoke.c',
)
