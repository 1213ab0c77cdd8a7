kubernetes_sources += files(
  'mark.c',
  'others.c',
  'shown.c',
  'survey.c',
)
