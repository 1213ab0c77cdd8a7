# Tests link with the planner directly.
rebalance_planner_sources = files(
  'leaders.c',
  'planner.c',
)

kafka_sources += rebalance_planner_sources + files(
  'batch.c',
  'factor.c',
  'layout.c',
  'moves.c',
  'scale-down.c',
  'throttle.c',
)
