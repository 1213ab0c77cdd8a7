core_sources += files('transfer.c')

subdir('adoption')
subdir('take-over')
