host_sources += files(
  'certificates.c',
  'command.c',
  'cookie.c',
  'csr.c',
  'outcome.c',
  'sign.c',
)
