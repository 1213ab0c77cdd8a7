kubernetes_sources += files(
  'kinds.c',
  'live.c',
  'settings.c',
  'variables.c',
)

subdir('apply')
subdir('client')
subdir('events')
subdir('foreign')
subdir('issuer')
subdir('lease')
subdir('lower')
subdir('observe')
subdir('resources')
