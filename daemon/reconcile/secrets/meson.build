core_sources += files(
  'authority-bundle.c',
  'authority-fault.c',
  'authority.c',
  'certificate-manifest.c',
  'certificates.c',
  'existing.c',
  'secrets.c',
  'trust-change.c',
  'trust.c',
)
