library_sources += files(
  'alloc.c',
  'buf.c',
  'chain-check.c',
  'chain-ends.c',
  'chain.c',
  'clock.c',
  'dates.c',
  'error.c',
  'file.c',
  'log.c',
  'network.c',
  'pattern.c',
  'pkcs8.c',
  'process.c',
  'quantity.c',
  'str.c',
  'utf8.c',
)

# meson rewrites the output only when it differs. A new id then compiles one file and links libmillrace, and no program.
library_sources += custom_target('build-id.c', output: 'build-id.c', capture: true, build_always_stale: true,
  command: [find_program('build-id'), meson.project_source_root()])
