operand_common_sources += files(
  'classes.c',
  'expand.c',
  'jaas.c',
  'java.c',
  'jmx.c',
  'logging.c',
  'metrics.c',
  'properties.c',
  'providers.c',
  'software.c',
  'variables.c',
  'workspace.c',
)
