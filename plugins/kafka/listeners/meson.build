kafka_sources += files(
  'authentication-spec.c',
  'check.c',
  'exposure.c',
  'listener.c',
  'oauth.c',
  'own-names.c',
  'rules.c',
  'services.c',
  'spec.c',
  'template.c',
)
