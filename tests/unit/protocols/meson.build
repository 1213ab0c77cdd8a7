lamp_plugin = shared_module('lamp', 'lamp.c',
  include_directories: include_directories('../../../daemon/sdk'), dependencies: libsystemd, link_with: libmillrace,
  name_prefix: '', gnu_symbol_visibility: 'hidden')

unit_tests += [
  'protocols/login',
  'protocols/plugin',
]
