test_support_sources += files(
  'lower/fixture.c',
)

unit_tests += [
  'platforms/rhel-baremetal/fleet/batch',
  'platforms/rhel-baremetal/fleet/observation',
  'platforms/rhel-baremetal/fleet/signer',
  'platforms/rhel-baremetal/lower/artifacts',
  'platforms/rhel-baremetal/lower/files',
  'platforms/rhel-baremetal/lower/filter',
  'platforms/rhel-baremetal/lower/host',
  'platforms/rhel-baremetal/lower/lower',
  'platforms/rhel-baremetal/lower/origin',
  'platforms/rhel-baremetal/lower/ports',
  'platforms/rhel-baremetal/lower/volumes',
  'platforms/rhel-baremetal/placement/homes',
  'platforms/rhel-baremetal/placement/placement',
  'platforms/rhel-baremetal/placement/properties',
  'platforms/rhel-baremetal/transport/brain',
  'platforms/rhel-baremetal/transport/link-reply',
  'platforms/rhel-baremetal/transport/ssh-text',
]
