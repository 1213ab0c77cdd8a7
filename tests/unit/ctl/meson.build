test_support_sources += files(
  'ctl-fixture.c',
)

unit_tests += [
  'ctl/verbs/backup/backup',
  'ctl/verbs/backup/rotation',
  'ctl/verbs/check/check',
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
  'ctl/printable',
  'ctl/verbs/recover/pod',
  'ctl/verbs/recover/recover',
  'ctl/request-log',
  'ctl/table',
]
