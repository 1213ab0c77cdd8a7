test_support_sources += files(
  'vault.c',
)

unit_tests += [
  'crypto/answer',
  'crypto/certificate',
  'crypto/certificate-check',
  'crypto/chain',
  'crypto/issue',
  'crypto/key-store',
  'crypto/pem',
  'crypto/pkcs12',
  'crypto/scram',
]
