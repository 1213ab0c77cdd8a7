core_sources += files(
  'drain.c',
  'hosts.c',
  'issuers.c',
  'shutdown.c',
  'spare.c',
  'standby.c',
)
