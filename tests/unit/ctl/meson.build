test_support_sources += files(
  'ctl-fixture.c',
)

unit_tests += [
  'ctl/backup/backup',
  'ctl/backup/rotation',
  'ctl/check/check',
  'ctl/ctl',
  'ctl/ctl-adopt',
  'ctl/ctl-cluster',
  'ctl/ctl-create',
  'ctl/ctl-data',
  'ctl/denials',
  'ctl/ctl-edit',
  'ctl/ctl-help',
  'ctl/ctl-hosts',
  'ctl/ctl-procedure',
  'ctl/ctl-relocate',
  'ctl/ctl-resources',
  'ctl/options',
  'ctl/own-topics',
  'ctl/recover/pod',
  'ctl/recover/recover',
  'ctl/request-log',
  'ctl/table',
]
