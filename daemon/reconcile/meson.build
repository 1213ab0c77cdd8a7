core_sources += files(
  'desire.c',
  'diff.c',
  'entities.c',
  'grace.c',
  'identity.c',
  'ignored.c',
  'loaded.c',
  'offline.c',
  'plan.c',
  'readiness.c',
  'references.c',
)

subdir('adoption')
subdir('order')
subdir('report')
subdir('secrets')
subdir('take-over')
