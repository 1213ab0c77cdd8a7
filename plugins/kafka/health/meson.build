kafka_sources += files(
  'consent.c',
  'empty.c',
  'faults.c',
  'findings.c',
  'health.c',
  'serving.c',
  'sessions.c',
  'starts.c',
  'stop.c',
  'survivors.c',
  'twins.c',
)
