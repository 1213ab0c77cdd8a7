core_sources += files(
  'authority-bundle.c',
  'authority-fault.c',
  'authority.c',
  'certificate-manifest.c',
  'certificates.c',
  'existing.c',
  'leaf.c',
  'request.c',
  'secrets.c',
  'subjects.c',
  'trust-change.c',
  'trust.c',
)
