rhel_baremetal_sources += files(
  'brain.c',
  'link-bus.c',
  'link-hold.c',
  'link-logs.c',
  'link-reply.c',
  'link.c',
  'ssh-text.c',
  'ssh.c',
)
