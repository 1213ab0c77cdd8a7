listener_effect_sources = files('effects.c')

kafka_sources += listener_effect_sources + files(
  'authentication-spec.c',
  'change.c',
  'check.c',
  'exposure.c',
  'ids.c',
  'listener.c',
  'logins.c',
  'moved.c',
  'oauth.c',
  'options.c',
  'own-names.c',
  'reach.c',
  'rules.c',
  'sasl-check.c',
  'services.c',
  'signatures.c',
  'spec.c',
  'template.c',
)
