core_sources += files(
  'deletion.c',
  'desire.c',
  'diff.c',
  'entities.c',
  'expiry.c',
  'grace.c',
  'identity.c',
  'ignored.c',
  'inputs.c',
  'loaded.c',
  'name-checks.c',
  'offline.c',
  'omissions.c',
  'plan.c',
  'readiness.c',
  'references.c',
  'renewal.c',
  'work.c',
)

subdir('before')
subdir('order')
subdir('report')
subdir('secrets')
subdir('status')
subdir('transfer')
