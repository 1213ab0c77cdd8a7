ctl_sources += files(
  'annotations.c',
  'ctl-api.c',
  'ctl.c',
  'file-errors.c',
  'files.c',
  'follower.c',
  'fresh.c',
  'hints.c',
  'losses.c',
  'previews.c',
  'names.c',
  'node-files.c',
  'node-preview.c',
  'nodes.c',
  'obstacles.c',
  'only-copies.c',
  'options.c',
  'parser.c',
  'printable.c',
  'private-folder.c',
  'procedures.c',
  'reference.c',
  'relay.c',
  'remote.c',
  'subcommands.c',
  'table.c',
  'teams.c',
  'verbs.c',
  'verdicts.c',
)

ctl_sources += custom_target('reasons.c', input: ['reasons.awk', 'reasons.txt'], output: 'reasons.c', capture: true,
  command: ['awk', '-v', 'array=ctl_reasons', '-f', '@INPUT0@', '@INPUT1@'])
ctl_sources += custom_target('client-errors.c', input: ['reasons.awk', 'client-errors.txt'], output: 'client-errors.c', capture: true,
  command: ['awk', '-v', 'array=ctl_client_errors', '-f', '@INPUT0@', '@INPUT1@'])

subdir('verbs')
