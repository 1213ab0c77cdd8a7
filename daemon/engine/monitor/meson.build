core_sources += files(
  'contact.c',
  'fresh.c',
  'monitor.c',
  'progress.c',
  'revival.c',
  'schedule.c',
  'snapshot.c',
)
