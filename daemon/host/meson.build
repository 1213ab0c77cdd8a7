subdir('common')
subdir('fetch')
subdir('hostd')
subdir('sign')
