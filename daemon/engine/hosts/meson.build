core_sources += files(
  'hosts.c',
  'issuers.c',
  'shutdown.c',
  'standby.c',
)
