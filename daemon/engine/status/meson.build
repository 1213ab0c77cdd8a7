core_sources += files(
  'status.c',
  'tenants.c',
  'waits.c',
  'write.c',
)
