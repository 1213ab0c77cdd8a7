test_support_sources += files(
  'fake-broker.c',
  'kafka-fixture.c',
)

unit_tests += [
  'kafka/client/client',
  'kafka/client/connection',
  'kafka/client/sasl-scram',
  'kafka/entities/change',
  'kafka/entities/entities',
  'kafka/entities/password',
  'kafka/entities/placement',
  'kafka/entities/setting',
  'kafka/view/hanging',
  'kafka/view/metrics',
  'kafka/view/partitions',
  'kafka/view/traffic',
  'kafka/view/view',
  'kafka/view/writes',
  'kafka/wire/codec',
  'kafka/wire/codec-golden',
  'kafka/wire/messages',
  'kafka/wire/wire',
]
