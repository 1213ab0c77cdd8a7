core_sources += files(
  'backup-files.c',
  'clocks.c',
  'columns.c',
  'command-name.c',
  'directory-watch.c',
  'documents.c',
  'elf-symbol.c',
  'filter.c',
  'flaws.c',
  'folders.c',
  'free-later.c',
  'kustomization.c',
  'other-files.c',
  'passed-over.c',
  'placeholders.c',
  'plugins.c',
  'resident.c',
  'standby-copy.c',
  'worker.c',
)

subdir('net')
