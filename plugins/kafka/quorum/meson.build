kafka_sources += files(
  'dynamic.c',
  'ids.c',
  'members.c',
  'quorum.c',
  'registrations.c',
  'release.c',
  'undo.c',
  'upgrade.c',
  'voters.c',
)
