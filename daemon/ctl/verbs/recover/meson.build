ctl_sources += files(
  'daemon.c',
  'hosts.c',
  'kubectl.c',
  'leaders.c',
  'plan.c',
  'pod.c',
  'pods.c',
  'verb.c',
  'wait.c',
)

ctl_sources += custom_target('recovery-script.c', input: ['script.awk', '../../../../packaging/ssh/millrace-recover'], output: 'recovery-script.c',
  capture: true, command: ['awk', '-f', '@INPUT0@', '@INPUT1@'])
