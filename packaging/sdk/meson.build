# What the development package holds, beside the static library of plugins/common.

sdkdir = get_option('includedir') / 'millrace'
# Each installed header is a promise to the authors of plugins. What only our own code shares is in daemon/internal.
install_subdir('../../daemon/sdk', install_dir: sdkdir, strip_directory: true)
install_data('heartbeat.c', install_dir: get_option('datadir') / 'millrace-sdk')

# RHEL's pkg-config does not search /usr/lib.
import('pkgconfig').generate(name: 'millrace', description: 'The interface for plugins of millrace',
  subdirs: 'millrace', extra_cflags: '-D_GNU_SOURCE', requires_private: 'libsystemd',
  libraries: ['-L' + privatelibdir, '-loperand-common', '-lmillrace'],
  variables: {'plugindir': plugindir}, install_dir: get_option('datadir') / 'pkgconfig')

shared_module('heartbeat', 'heartbeat.c',
  include_directories: include, link_with: [libmillrace, operand_common], name_prefix: '')

# The example platform sees only the installed headers. It is not in the folder from which plugins are loaded.
install_subdir('processes', install_dir: get_option('datadir') / 'millrace-sdk')
install_data('../../platforms/README.md', install_dir: get_option('datadir') / 'millrace-sdk')
processes_plugin = shared_module('processes',
  'processes/apply.c', 'processes/disk.c', 'processes/lower.c', 'processes/observe.c', 'processes/plugin.c',
  'processes/script.c',
  include_directories: include_directories('../../daemon/sdk'), dependencies: libsystemd, link_with: libmillrace,
  name_prefix: '', gnu_symbol_visibility: 'hidden')
