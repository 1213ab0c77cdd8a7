host_sources += files(
  'cause.c',
  'causes.c',
  'changes.c',
  'facts.c',
  'faults.c',
  'growth.c',
  'known.c',
  'node.c',
  'observe.c',
  'storage.c',
  'unit-state.c',
  'usage.c',
)
