core_sources += files(
  'deadlock.c',
  'drain.c',
  'empty.c',
  'gates.c',
  'leave.c',
  'machine-stop.c',
  'naming.c',
  'order.c',
  'pace.c',
  'removals.c',
  'stops.c',
  'ways.c',
)
