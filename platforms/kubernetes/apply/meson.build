kubernetes_sources += files(
  'act-adoption.c',
  'act-claim.c',
  'act-create.c',
  'act-fixed.c',
  'act-transfer.c',
  'act.c',
  'annotate.c',
  'apply.c',
  'evict.c',
  'olm.c',
  'orphans.c',
)
