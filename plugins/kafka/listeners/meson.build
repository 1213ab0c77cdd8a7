listener_effect_sources = files('effects.c')

kafka_sources += listener_effect_sources + files(
  'change.c',
  'check.c',
  'custom-secrets.c',
  'defaults.c',
  'exposure.c',
  'ids.c',
  'listener.c',
  'logins.c',
  'moved.c',
  'oauth.c',
  'options.c',
  'outer-limits.c',
  'outer.c',
  'reach.c',
  'sasl-check.c',
  'signatures.c',
)
