library_sources = []
core_sources = []
daemon_sources = []
ctl_sources = []
host_sources = []
launch_sources = []
fetch_sources = []
place_sources = []

daemon_sources += files(
  'absent-kinds.c',
  'app.c',
  'site.c',
)

subdir('api')
subdir('base')
subdir('config')
subdir('connect')
subdir('crypto')
subdir('ctl')
subdir('engine')
subdir('host')
subdir('io')
subdir('kafka')
subdir('launch')
subdir('model')
subdir('place')
subdir('protocols')
subdir('reconcile')
subdir('schema')
subdir('source')
subdir('store')
subdir('tree')
