# Each folder lists its sources. This file links them, so that programs and plugins share one directory.

project('millrace', 'c',
  version: '0.10.0',
  license: 'Apache-2.0',
  meson_version: '>= 0.63',
  default_options: ['c_std=gnu11', 'warning_level=2', 'buildtype=debugoptimized', 'b_lundef=false'])

cc = meson.get_compiler('c')
add_project_arguments('-D_GNU_SOURCE', '-DOPENSSL_NO_DEPRECATED', '-DMILLRACE_VERSION="' + meson.project_version() + '"',
  language: 'c')
add_project_arguments(cc.get_supported_arguments('-Wshadow', '-Wmissing-prototypes', '-Wcast-qual', '-Wvla',
  '-Wno-missing-field-initializers',
  '-Wno-string-concatenation'), language: 'c')
# A fused multiply-add rounds differently, and a plan must not depend on the processor.
if cc.get_define('__FP_FAST_FMA') != ''
  add_project_arguments('-ffp-contract=off', language: 'c')
endif

libexecdir = get_option('prefix') / 'libexec' / 'millrace'
plugindir = get_option('prefix') / get_option('libdir') / 'millrace' / 'plugins'
privatelibdir = get_option('prefix') / get_option('libdir') / 'millrace'
add_project_arguments('-DMILLRACE_PLUGIN_DIR="' + plugindir + '"', language: 'c')

libsystemd = dependency('libsystemd', version: '>= 252')
openssl = dependency('libcrypto', version: '>= 3.0')
openssl_tls = dependency('libssl', version: '>= 3.0')
yaml = dependency('yaml-0.1')
jansson = dependency('jansson')
pcre2 = dependency('libpcre2-8', version: '>= 10.34')
unistring = cc.find_library('unistring', has_headers: 'unistr.h')
sqlite = dependency('sqlite3')
zstd = dependency('libzstd')
microhttpd = dependency('libmicrohttpd')
archive = dependency('libarchive')
curl = dependency('libcurl')
rdkafka = dependency('rdkafka', version: '>= 1.6.1')
threads = dependency('threads')
dl = cc.find_library('dl', required: false)
math = cc.find_library('m', required: false)
cmocka = dependency('cmocka', required: false)

include = include_directories('.', 'daemon', 'daemon/sdk', 'platforms')

subdir('daemon')
subdir('plugins')
subdir('platforms')

# libmillrace: what plugins and all programs share (base, tree, schema, model). sdk/plugin.h has its ABI version.

libmillrace = shared_library('millrace', library_sources,
  include_directories: include,
  dependencies: [openssl, yaml, jansson, pcre2, unistring, libsystemd, math],
  gnu_symbol_visibility: 'default',
  # Calls within the library are direct or inlined: most of its functions are a few instructions long.
  c_args: ['-fno-semantic-interposition'],
  link_args: ['-Wl,-Bsymbolic-functions', '-Wl,--version-script=' + meson.current_source_dir() / 'daemon/libmillrace.map'],
  link_depends: 'daemon/libmillrace.map',
  install: true,
  install_dir: privatelibdir)

# Not in libmillrace, because hostd runs as root and must not load libcurl.
curl_loop = declare_dependency(dependencies: [curl, libsystemd],
  link_with: static_library('curl-loop', 'daemon/io/net/curl-loop.c', include_directories: include,
    dependencies: [curl, libsystemd], pic: true, gnu_symbol_visibility: 'hidden'))

# The core of the daemon: everything that is neither an operand nor a platform.
core = static_library('core', core_sources,
  include_directories: include,
  dependencies: [openssl, openssl_tls, libsystemd, sqlite, zstd, microhttpd, curl_loop, jansson, threads, dl],
  link_with: libmillrace)
core_dependencies = [openssl, openssl_tls, libsystemd, sqlite, zstd, microhttpd, curl_loop, jansson, threads, dl]

daemon = static_library('daemon', daemon_sources,
  include_directories: include, dependencies: core_dependencies, link_with: [libmillrace, core])

millraced = executable('millraced', files('daemon/main.c'),
  include_directories: include, dependencies: core_dependencies, link_with: [daemon, core, libmillrace],
  install: true, install_rpath: privatelibdir)

host = static_library('host', host_sources,
  include_directories: include, dependencies: [openssl, libsystemd, jansson], link_with: libmillrace)

ctl = static_library('ctl', ctl_sources,
  include_directories: include, dependencies: [archive, rdkafka, core_dependencies], link_with: [libmillrace, core, daemon, host])

millctl = executable('millctl', 'daemon/ctl/main.c',
  include_directories: include, dependencies: [archive, core_dependencies], link_with: [ctl, daemon, core, libmillrace],
  install: true, install_rpath: privatelibdir)

hostd = executable('millrace-hostd', 'daemon/host/hostd/main.c',
  include_directories: include, dependencies: [openssl, libsystemd, jansson], link_with: [host, libmillrace],
  install: true, install_dir: libexecdir, install_rpath: privatelibdir)

disk = executable('millrace-disk', 'daemon/host/disk/main.c',
  include_directories: include, dependencies: [openssl, jansson], link_with: [host, libmillrace],
  install: true, install_dir: libexecdir, install_rpath: privatelibdir)

peers = executable('millrace-peers', 'daemon/host/peers/main.c',
  include_directories: include, dependencies: [openssl, libsystemd], link_with: [host, libmillrace],
  install: true, install_dir: libexecdir, install_rpath: privatelibdir)

signer = executable('millrace-sign', 'daemon/host/sign/main.c',
  include_directories: include, dependencies: [openssl], link_with: [host, libmillrace],
  install: true, install_dir: libexecdir, install_rpath: privatelibdir)

launch = static_library('launch', launch_sources,
  include_directories: include)

# Static: it runs on any image that has java.
launcher = executable('millrace-launch', launch_sources, 'daemon/launch/main.c',
  include_directories: include, link_args: '-static', override_options: ['b_sanitize=none', 'b_coverage=false'],
  c_args: cc.get_supported_arguments('-fno-sanitize-coverage=inline-8bit-counters,pc-table'),
  install: true, install_dir: libexecdir)

fetch = static_library('fetch', fetch_sources,
  include_directories: include, dependencies: [archive, curl, openssl, jansson], link_with: [host, libmillrace])

fetcher = executable('millrace-fetch', 'daemon/host/fetch/main.c',
  include_directories: include, dependencies: [archive, curl, core_dependencies], link_with: [fetch, host, core, libmillrace],
  install: true, install_dir: libexecdir, install_rpath: privatelibdir)

place = static_library('place', place_sources,
  include_directories: include, dependencies: [curl],
  link_with: libmillrace)

placer = executable('millrace-place', 'daemon/place/main.c',
  include_directories: include, dependencies: [curl], link_with: [place, libmillrace],
  install: true, install_dir: libexecdir, install_rpath: privatelibdir)

# Plugins: one data symbol each.
operand_common = static_library('operand-common', operand_common_sources,
  include_directories: include, pic: true,
  link_with: libmillrace, install: true, install_dir: privatelibdir)

kafka_plugin = shared_module('kafka', kafka_sources,
  include_directories: [include, include_directories('plugins/common')], link_with: [libmillrace, operand_common], name_prefix: '',
  gnu_symbol_visibility: 'hidden', install: true, install_dir: plugindir, install_rpath: privatelibdir)

zookeeper_plugin = shared_module('zookeeper', zookeeper_sources,
  include_directories: [include, include_directories('plugins/common')], link_with: [libmillrace, operand_common], name_prefix: '',
  gnu_symbol_visibility: 'hidden', install: true, install_dir: plugindir, install_rpath: privatelibdir)

connect_plugin = shared_module('connect', connect_sources,
  include_directories: [include, include_directories('plugins/common')], link_with: [libmillrace, operand_common], name_prefix: '',
  gnu_symbol_visibility: 'hidden', install: true, install_dir: plugindir, install_rpath: privatelibdir)

# The objects of a Kubernetes API, which every platform with that API makes.
kubernetes_lowering = static_library('kubernetes-lowering', kubernetes_sources,
  include_directories: include, pic: true,
  dependencies: curl_loop,
  link_with: libmillrace)

kubernetes_plugin = shared_module('kubernetes', 'platforms/kubernetes/plugin.c',
  include_directories: include, dependencies: curl_loop, link_with: [libmillrace, kubernetes_lowering], name_prefix: '',
  gnu_symbol_visibility: 'hidden', install: true, install_dir: plugindir, install_rpath: privatelibdir)

openshift_plugin = shared_module('openshift', openshift_sources,
  include_directories: include, dependencies: curl_loop, link_with: [libmillrace, kubernetes_lowering], name_prefix: '',
  gnu_symbol_visibility: 'hidden', install: true, install_dir: plugindir, install_rpath: privatelibdir)

host_placement = static_library('host-placement', host_placement_sources,
  include_directories: include, pic: true, gnu_symbol_visibility: 'hidden')

rhel_baremetal_plugin = shared_module('rhel-baremetal', rhel_baremetal_sources,
  include_directories: include, dependencies: libsystemd, link_with: [libmillrace, host_placement], name_prefix: '',
  gnu_symbol_visibility: 'hidden', install: true, install_dir: plugindir, install_rpath: privatelibdir)

plugins = [kafka_plugin, zookeeper_plugin, connect_plugin, rhel_baremetal_plugin, kubernetes_plugin, openshift_plugin]

subdir('units')
subdir('etc')
subdir('packaging')
# What the packages contain. The tests share this build, and 'ninja product' leaves their programs out.
alias_target('product', millraced, millctl, hostd, disk, peers, signer, launcher, fetcher, placer, operand_common, plugins, generated)
# The image's build has no copy of the tests.
if cmocka.found() and import('fs').is_dir('tests')
  subdir('tests')
endif
