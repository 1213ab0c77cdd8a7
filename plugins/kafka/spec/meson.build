kafka_sources += files(
  'authentication.c',
  'companions.c',
  'details.c',
  'inherited.c',
  'listener-lists.c',
  'listener-rules.c',
  'listener-template.c',
  'listeners.c',
  'old-forms.c',
  'plugins.c',
  'pool.c',
  'spec.c',
)
