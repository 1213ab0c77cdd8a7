host_sources += files(
  'brain.c',
  'call.c',
  'config.c',
  'hold.c',
  'holder.c',
  'hostd.c',
  'inhibit.c',
  'job-claims.c',
  'job-remove.c',
  'job.c',
  'logs.c',
  'purger.c',
  'queue.c',
  'serial.c',
  'show.c',
  'sign.c',
  'standby.c',
  'units.c',
  'watch.c',
)

subdir('observe')
subdir('inspect')
subdir('adopt')
