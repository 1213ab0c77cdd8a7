/* What a host reports beyond MrMachine, which cannot grow. */

#include "lower.h"

static const MrFactField fields[] = {
        MR_FACT("consents", HostExtras, consents),
        MR_FACT("replaced_java", HostExtras, replaced_java),
        MR_FACT("former_name", HostExtras, former_name),
        MR_FACT("java", HostExtras, java),
        MR_FACT(START_FAULTS, HostExtras, start_faults),
        {},
};

HostExtras lower_host_extras(const Lowering *lowering, const char *machine) {
        const MrTree *machines = mr_environment(lowering->facts)->machines;
        HostExtras extras = {};

        mr_fact_read(fields,
                     machines ? mr_tree_get(machines, machine ?: "")
                              : mr_facts_host(lowering->facts),
                     &extras);
        return extras;
}
