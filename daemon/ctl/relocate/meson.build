ctl_sources += files('connect.c', 'step.c', 'verb.c')
