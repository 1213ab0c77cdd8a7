# Tests link with these directly.
remedy_sources = files('remedies.c')

kafka_sources += remedy_sources + files(
  'table.c',
)
