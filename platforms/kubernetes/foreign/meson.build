kubernetes_sources += files(
  'inventory.c',
  'mark.c',
  'others.c',
  'report.c',
  'shown.c',
  'survey.c',
)
