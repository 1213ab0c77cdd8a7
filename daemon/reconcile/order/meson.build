core_sources += files(
  'drain.c',
  'empty.c',
  'gates.c',
  'leave.c',
  'machine-stop.c',
  'order.c',
  'pace.c',
  'removals.c',
  'stops.c',
  'ways.c',
)
