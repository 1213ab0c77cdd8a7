rhel_baremetal_sources += files(
  'agent.c',
  'artifacts.c',
  'environment.c',
  'filter.c',
  'host.c',
  'networks.c',
  'origin.c',
  'parts.c',
  'ports.c',
  'text.c',
  'volume.c',
  'workload.c',
)
