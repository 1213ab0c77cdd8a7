core_sources += files('relocation.c', 'transfer.c')

subdir('adoption')
subdir('take-over')
