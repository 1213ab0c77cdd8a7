core_sources += files(
  'audit.c',
  'authorize.c',
  'grants.c',
  'kubeconfigs.c',
  'redactor.c',
  'remote.c',
)
