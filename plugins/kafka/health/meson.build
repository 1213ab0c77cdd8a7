kafka_sources += files(
  'consent.c',
  'empty.c',
  'faults.c',
  'health.c',
  'look.c',
  'pace.c',
  'sessions.c',
  'starts.c',
  'stop.c',
  'survivors.c',
  'twins.c',
)
