rhel_baremetal_sources += files(
  'apply.c',
  'batch.c',
  'contest.c',
  'fleet.c',
  'inhibit.c',
  'logs.c',
  'machines.c',
  'observation.c',
  'observe.c',
  'restored.c',
  'signer.c',
)
