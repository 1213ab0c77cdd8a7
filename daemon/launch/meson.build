host_sources += files(
  'content.c',
  'port-table.c',
  'runtime.c',
)

launch_sources += files(
  'archive.c',
  'content.c',
  'file.c',
  'fill.c',
  'identify.c',
  'image.c',
  'isolate.c',
  'jars.c',
  'java.c',
  'jks.c',
  'liveness.c',
  'notify.c',
  'port-table.c',
  'ports.c',
  'retry.c',
  'runtime.c',
  'self.c',
  'sha1.c',
  'storage.c',
  'text.c',
  'workspace.c',
)
