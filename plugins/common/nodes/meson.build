operand_common_sources += files(
  'cluster.c',
  'ensemble.c',
  'holders.c',
  'members.c',
  'migration.c',
  'node-ids.c',
  'pools.c',
  'rack.c',
  'storage.c',
)
