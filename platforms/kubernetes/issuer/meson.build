kubernetes_sources += files(
  'request.c',
  'sign.c',
)
