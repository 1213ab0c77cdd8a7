ctl_sources += files(
  'appliers.c',
  'before.c',
  'copies.c',
  'kustomize.c',
  'paths.c',
  'stand-ins.c',
  'survey.c',
  'variables.c',
)
