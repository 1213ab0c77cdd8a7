# What packages hold beside programs, units and settings.

subdir('sdk')

generated = []

install_man('man/millraced.8', 'man/millrace-hostd.8', 'man/millrace-fetch.8', 'man/millctl.1',
  'man/kubectl-millrace.1', 'man/millraced.yaml.5', 'man/hostd.yaml.5')
install_data('kubectl-millrace', install_dir: get_option('bindir'), install_mode: 'rwxr-xr-x')
install_data('completion/millctl.bash', rename: 'millctl', install_dir: get_option('datadir') / 'bash-completion/completions')

install_subdir('cockpit', strip_directory: true, exclude_files: ['README.md', 'port.conf'],
  install_dir: get_option('datadir') / 'cockpit/millrace')

# The reference of each kind, from the field tables. The manual has the Markdown too; these paths are released.
foreach kind : ['kafka', 'kafkanodepool', 'kafkatopic', 'kafkauser', 'kafkaaccess', 'kafkaconnect', 'kafkaconnector', 'kafkamirrormaker2', 'kafkamirrormaker', 'kafkabridge', 'kafkarebalance', 'secret', 'configmap', 'storageclass', 'host']
  explain = ['env', 'MILLRACE_PLUGINS=' + meson.project_build_root(), millctl, 'explain', kind, '-o']
  generated += custom_target('millrace-' + kind + '.5', output: 'millrace-' + kind + '.5', command: explain + ['man'], capture: true,
    depends: plugins, install: true, install_dir: get_option('mandir') / 'man5')
  generated += custom_target(kind + '.md', output: kind + '.md', command: explain + ['markdown'], capture: true,
    depends: plugins, install: true, install_dir: get_option('datadir') / 'doc/millrace/reference')
endforeach

# The spec of a PrometheusRule is a plain rule file.
monitoring = get_option('datadir') / 'millrace/monitoring'
generated += custom_target('rules.yaml', input: 'kubernetes/monitoring/rules.yaml', output: 'rules.yaml', capture: true,
  command: ['sed', '1,/^spec:/d; s/^  //', '@INPUT@'], install: true, install_dir: monitoring)
install_data('kubernetes/monitoring/dashboard.json', '../etc/prometheus.yaml', install_dir: monitoring)

install_data('firewalld/millrace-kafka.xml', 'firewalld/millrace-kafka-internal.xml', 'firewalld/millrace-zookeeper.xml',
  install_dir: get_option('prefix') / 'lib/firewalld/services')
install_data('firewalld/millrace-firewall', install_dir: get_option('prefix') / 'libexec/millrace', install_mode: 'rwxr-xr-x')
install_data('firewalld/50-millrace.conf', install_dir: unitdir / 'firewalld.service.d')
install_data('issuers/millrace-vault-submit', install_dir: get_option('prefix') / 'libexec/millrace', install_mode: 'rwxr-xr-x')
install_data('polkit/60-millrace.rules', install_dir: get_option('datadir') / 'polkit-1/rules.d')

# Other hosts. millrace-repack rebuilds the package from its installed files, and needs the settings as they were shipped.
install_data('ssh/50-millrace.conf', install_dir: get_option('sysconfdir') / 'ssh/sshd_config.d')
install_data('ssh/millrace-enrol', 'ssh/millrace-recover', 'ssh/millrace-repack', install_dir: get_option('prefix') / 'libexec/millrace', install_mode: 'rwxr-xr-x')
install_data('ssh/50-millrace.conf', '../etc/hostd.yaml', '../etc/millraced.yaml', install_dir: get_option('datadir') / 'millrace/defaults')

foreach directory : [get_option('sysconfdir') / 'needrestart/conf.d', get_option('datadir') / 'millrace/defaults']
  install_data('needrestart/millrace-nodes.conf', install_dir: directory)
endforeach

# The SELinux module, where its compiler is; packages have it.
checkmodule = find_program('checkmodule', required: get_option('buildtype') == 'release')
semodule_package = find_program('semodule_package', required: get_option('buildtype') == 'release')
if checkmodule.found() and semodule_package.found()
  selinux_module = custom_target('millrace.mod', input: 'selinux/millrace.te', output: 'millrace.mod',
    command: [checkmodule, '-M', '-m', '-c', '19', '-o', '@OUTPUT@', '@INPUT@'])
  generated += custom_target('millrace.pp', input: [selinux_module, 'selinux/millrace.fc'], output: 'millrace.pp',
    command: [semodule_package, '-o', '@OUTPUT@', '-m', '@INPUT0@', '-f', '@INPUT1@'],
    install: true, install_dir: get_option('datadir') / 'selinux/packages')
endif
install_data('millrace-keep', 'selinux/millrace-selinux', install_dir: get_option('prefix') / 'libexec/millrace', install_mode: 'rwxr-xr-x')

manual = get_option('datadir') / 'doc/millrace/manual'
install_subdir('doc', strip_directory: true, exclude_files: ['console.png'], install_dir: manual)
generated += custom_target('annotations.md', output: 'annotations.md', capture: true, depends: plugins, install: true, install_dir: manual,
  command: ['env', 'MILLRACE_PLUGINS=' + meson.project_build_root(), millctl, 'explain', 'annotations', '-o', 'markdown'])
