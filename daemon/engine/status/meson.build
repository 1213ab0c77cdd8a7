core_sources += files(
  'presence.c',
  'status.c',
  'tenants.c',
  'waits.c',
  'write.c',
)
