# Tests link with these directly.
kafka_view_sources = files('moves-record.c', 'view.c')

kafka_sources += kafka_view_sources + files(
  'entity.c',
  'give-up.c',
  'leftovers.c',
  'look.c',
  'missing.c',
  'pace.c',
  'queries.c',
  'relocation.c',
  'set-aside.c',
  'templates.c',
  'trust.c',
  'volumes.c',
)
