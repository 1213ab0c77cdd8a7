daemon_sources += files(
  'admit.c',
  'grace.c',
  'index.c',
  'log.c',
  'protect.c',
  'refusal.c',
  'resources-refused.c',
  'resources.c',
  'restored.c',
  'reword.c',
  'source.c',
  'takeover.c',
)
