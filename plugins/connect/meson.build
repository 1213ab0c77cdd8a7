connect_sources += files(
  'annotation-rows.c',
  'bridge-peers.c',
  'bridge-spec.c',
  'bridge.c',
  'build-spec.c',
  'build.c',
  'client-listener.c',
  'client-servers.c',
  'client-spec.c',
  'client.c',
  'cluster.c',
  'filters.c',
  'group.c',
  'health.c',
  'legacy-mirror.c',
  'loops.c',
  'mirror-change.c',
  'mirror-check.c',
  'mirror-spec.c',
  'mirror.c',
  'plugin.c',
  'rest-tls.c',
  'spec.c',
)

subdir('connector')
subdir('workers')
