# Tests link with these directly.
remedy_sources = files('remedies.c')

kafka_sources += remedy_sources + files(
  'fills.c',
  'grow.c',
  'level-brokers.c',
  'rates.c',
  'replace-host.c',
  'replace-machine.c',
  'reserve.c',
  'slow-broker.c',
  'slow.c',
  'table.c',
  'writers.c',
)
