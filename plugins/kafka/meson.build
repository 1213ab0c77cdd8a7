kafka_sources += files(
  'annotation-rows.c',
  'lacks.c',
  'plugin.c',
  'policy.c',
)

subdir('access')
subdir('acls')
subdir('adoption')
subdir('cluster')
subdir('config')
subdir('health')
subdir('listeners')
subdir('migration')
subdir('rebalance')
subdir('relocation')
subdir('spec')
subdir('team')
subdir('topic')
subdir('user')
