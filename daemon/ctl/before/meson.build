ctl_sources += files(
  'appliers.c',
  'before.c',
  'kustomize.c',
  'paths.c',
  'stand-ins.c',
  'survey.c',
  'variables.c',
)
