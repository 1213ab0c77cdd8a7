operand_common_sources += files(
  'cluster.c',
  'ensemble-tls.c',
  'ensemble.c',
  'holders.c',
  'inherited-ensemble.c',
  'members.c',
  'migration.c',
  'node-ids.c',
  'pools.c',
  'rack.c',
  'storage.c',
  'work.c',
)
