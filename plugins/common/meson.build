effect_sources = files('effect.c')

operand_common_sources += effect_sources + files(
  'access.c',
  'advisories.c',
  'client-options.c',
  'config-map.c',
  'cron.c',
  'desired.c',
  'former.c',
  'in-force.c',
  'mirrored.c',
  'objects.c',
  'peers.c',
  'probe.c',
  'safe-defaults.c',
  'same-settings.c',
  'secret-keys.c',
  'secret-settings.c',
  'tags.c',
  'template-spec.c',
  'tls-change.c',
  'trusted.c',
  'version-choice.c',
  'version.c',
  'written.c',
)

subdir('java')
subdir('nodes')
