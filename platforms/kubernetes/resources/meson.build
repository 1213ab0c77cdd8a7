kubernetes_sources += files(
  'adoption.c',
  'edit.c',
  'follow.c',
  'foreign.c',
  'namespaces.c',
  'pruned-read.c',
  'pruned-write.c',
  'reference.c',
  'references.c',
  'status.c',
  'watched.c',
  'write-queue.c',
)
