# The test programs. tests/run builds and runs them.

test_support_sources = []
sim_sources = []
unit_tests = []
golden_tests = []
sim_tests = []

subdir('fuzz')
subdir('golden')
subdir('sim')
subdir('unit')

root = meson.project_source_root()
test_build = {
  'include_directories': [include, include_directories('../plugins/common', '../plugins')],
  'dependencies': [cmocka, core_dependencies, archive, curl],
  # The package's build fortifies, which needs an optimizer.
  'c_args': ['-U_FORTIFY_SOURCE', '-Werror'],
}
test_run = {
  'env': {'CMOCKA_MESSAGE_OUTPUT': 'STDOUT', 'MILLRACE_SOURCE': root,
    'MILLRACE_BUILD': meson.project_build_root(), 'MILLRACE_PLUGINS': meson.project_build_root()},
  'depends': [plugins, lamp_plugin, processes_plugin, millctl],
  'timeout': 120,
  'workdir': root,
}

test_libraries = [kubernetes_lowering, host_placement, operand_common, launch, place, fetch, host,
  daemon, ctl, core, libmillrace]
test_libraries += static_library('test-support', test_support_sources, kwargs: test_build,
  override_options: ['optimization=1'])
# The simulator replaces parts of the core, such as its clock, so no other program links it.
sim_libraries = [static_library('sim', sim_sources, kwargs: test_build, override_options: ['optimization=1'])]
sim_libraries += static_library('sim-fleet', files(
  '../platforms/rhel-baremetal/fleet/apply.c',
  '../platforms/rhel-baremetal/fleet/contest.c',
  '../platforms/rhel-baremetal/fleet/restored.c',
  '../platforms/rhel-baremetal/fleet/observe.c',
  '../platforms/rhel-baremetal/fleet/fleet.c',
  '../platforms/rhel-baremetal/fleet/machines.c',
), kwargs: test_build + {'c_args': test_build['c_args'] + ['-include', root / 'tests/sim/world/fleet.h']})
# gold links these hundreds of programs in a fifth of the time. The product keeps the default linker.
if cc.get_linker_id() == 'ld.bfd'
  test_build += {'link_args': cc.get_supported_link_arguments('-fuse-ld=gold')}
endif
sim_build = test_build + {'link_with': sim_libraries + test_libraries,
  'link_whole': static_library('sim-caches', 'sim/world/caches.c', kwargs: test_build)}
test_build += {'link_with': test_libraries}

short_programs = []
foreach suite, paths : {'unit': unit_tests, 'golden': golden_tests, 'sim': sim_tests}
  foreach path : paths
    name = path.underscorify()
    # Optimizing the code of a test takes longer than running it.
    program = executable('test_' + suite + '_' + name, suite / path + '-test.c',
      kwargs: suite == 'sim' ? sim_build : test_build,
      override_options: suite == 'golden' ? ['optimization=1'] : ['optimization=0'])
    short_programs += suite == 'sim' ? [] : [program]
    suites = name in sim_core ? [suite, 'sim-core'] : [suite]
    if name in sim_long + sim_longest
      suites = name in sim_long ? ['sim-long'] : ['sim-longest']
    endif
    test(name, program, suite: suites,
      kwargs: test_run + (name in sim_long + sim_longest ? {'timeout': 400} : {}))
    if name == 'year'
      test('months', program, suite: 'sim-long',
        kwargs: test_run + {'env': test_run['env'] + {'MILLRACE_MONTHS': '3'}})
    endif
  endforeach
endforeach

# Each fuzzer is also a regression test over its corpus. The fuzzer of documents reads all specs too.
specs = ['tests/golden/specs', 'tests/golden/bad', 'tests/golden/parity']
foreach name : fuzzers
  program = executable('fuzz_' + name.underscorify(), 'fuzz/fuzz-' + name + '.c', 'fuzz/replay.c',
    kwargs: test_build)
  short_programs += program
  test('fuzz-' + name, program, suite: 'fuzz', kwargs: test_run,
    args: ['tests/fuzz/corpus' / name] + (name == 'documents' ? specs : []))
endforeach

# The short run leaves the simulator out.
alias_target('short-programs', short_programs, lamp_plugin, processes_plugin)

executable('kafka-probe', 'stack/kafka-probe.c', kwargs: test_build)
executable('bench-plan', 'bench/plan.c', kwargs: test_build)
executable('bench-growth', 'bench/growth.c', kwargs: sim_build + {'link_args':
  sim_build.get('link_args', []) + ['-Wl,--wrap=sd_event_run,--wrap=api_handle,--wrap=now_usec']})
executable('bench-rebalance', 'bench/rebalance.c', kwargs: test_build)
executable('bench-traffic', 'bench/traffic.c', kwargs: test_build)
executable('bench-placement', 'bench/placement.c', include_directories: include,
  link_with: [host_placement, libmillrace])
