host_placement_sources += files(
  'board.c',
  'bounds.c',
  'check.c',
  'fit.c',
  'labels.c',
  'placement.c',
  'risk.c',
  'room.c',
  'terms.c',
)

rhel_baremetal_sources += files(
  'homes-advice.c',
  'homes-board.c',
  'homes-origin.c',
  'homes-traits.c',
  'homes.c',
)
