kafka_sources += files(
  'certificates.c',
  'check.c',
  'ciphers.c',
  'issuers.c',
)
