ctl_sources += files(
  'check.c',
  'folders.c',
  'isolation.c',
  'java.c',
  'kernel.c',
  'logins.c',
  'namespaces.c',
  'network.c',
  'policies.c',
  'storage.c',
  'system.c',
  'verb.c',
)
