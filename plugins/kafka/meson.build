kafka_sources += files(
  'annotation-rows.c',
  'plugin.c',
)

# From the bottom up. tests/lint/layers checks that no folder uses a later one.
subdir('spec')
subdir('cluster')
subdir('options')
subdir('listeners')
subdir('adoption')
subdir('policy')
subdir('acls')
subdir('quorum')
subdir('certificates')
subdir('config')
subdir('health')
subdir('rebalance')
subdir('topic')
subdir('user')
subdir('access')
subdir('team')
subdir('relocation')
subdir('migration')
subdir('remedies')
subdir('desire')
