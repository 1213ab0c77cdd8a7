# Tests link with the view directly.
kafka_view_sources = files('view.c')

kafka_sources += kafka_view_sources + files(
  'certificates.c',
  'claims.c',
  'cluster.c',
  'desired.c',
  'dynamic.c',
  'findings.c',
  'ids.c',
  'leftovers.c',
  'give-up.c',
  'losses.c',
  'members.c',
  'nodes.c',
  'objects.c',
  'pitfalls.c',
  'quorum.c',
  'registrations.c',
  'release.c',
  'serving.c',
  'status.c',
  'storage.c',
  'trust.c',
  'upgrade.c',
  'volumes.c',
  'voters.c',
)
