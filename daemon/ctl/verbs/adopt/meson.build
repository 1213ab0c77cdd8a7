ctl_sources += files(
  'brokers.c',
  'consent.c',
  'inspect.c',
  'resources.c',
  'start.c',
  'steps.c',
  'verb.c',
)

subdir('translate')
