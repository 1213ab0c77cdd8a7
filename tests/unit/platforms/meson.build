test_support_sources += files(
  'fake-api.c',
  'object-fields.c',
  'platform-world.c',
)

unit_tests += ['platforms/facts-hosts', 'platforms/facts-kubernetes']

subdir('kubernetes')
subdir('openshift')
subdir('rhel-baremetal')
