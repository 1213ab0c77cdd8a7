core_sources += files(
  'json-patch.c',
  'protobuf.c',
  'selector.c',
)
