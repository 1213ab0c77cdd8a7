/* The environment among the facts. */

#include <stdlib.h>

#include "aside.h"
#include "facts-private.h"
#include "internal/observed.h"
#include "issuer.h"
#include "node-notes.h"
#include "retained.h"
#include "str.h"

static const MrFactField distribution_fields[] = {
        MR_FACT("software", MrDistribution, software),
        MR_FACT("version", MrDistribution, version),
        MR_FACT("state", MrDistribution, state),
        MR_FACT("message", MrDistribution, message),
        MR_FACT("again", MrDistribution, may_retry),
        MR_FACT("directory", MrDistribution, directory),
        MR_FACT("extras", MrDistribution, extras),
        MR_FACT("libs", MrDistribution, libs),
        MR_FACT("extra_jars", MrDistribution, extra_jars),
        {},
};

static const MrFactField problem_fields[] = {
        MR_FACT("entry", MrProblem, entry),
        MR_FACT("name", MrProblem, name),
        MR_FACT("version", MrProblem, version),
        MR_FACT("message", MrProblem, message),
        {},
};

static const MrFactField aside_fields[] = {
        MR_FACT("id", MrSetAside, id),
        MR_FACT("claim", MrSetAside, claim),
        MR_FACT("with_cluster", MrSetAside, with_cluster),
        MR_FACT("since", MrSetAside, since),
        MR_FACT("until", MrSetAside, until),
        {},
};

const MrFactField mr_machine_fields[] = {
        MR_FACT("address", MrMachine, address, .is_vital = true),
        MR_FACT("fqdn", MrMachine, fqdn),
        MR_FACT("package", MrMachine, package),
        MR_FACT("build", MrMachine, build),
        MR_FACT("addresses", MrMachine, addresses, .is_vital = true),
        MR_FACT("labels", MrMachine, labels, .is_vital = true),
        MR_FACT("memory", MrMachine, memory, .is_vital = true),
        MR_FACT("packet_filter", MrMachine, packet_filter, .is_vital = true),
        MR_FACT("metrics_agent", MrMachine, metrics_agent),
        MR_FACT("set_aside_hours", MrMachine, set_aside_hours),
        MR_FACT("storage_classes", MrMachine, storage_classes, .is_vital = true),
        MR_FACT("storage", MrMachine, storage, .is_vital = true),
        MR_FACT("filling", MrMachine, filling),
        MR_FACT("distributions", MrMachine, distributions, .is_vital = true),
        MR_FACT("artifacts", MrMachine, artifacts),
        MR_FACT("problems", MrMachine, problems),
        MR_FACT("masked", MrMachine, masked),
        MR_FACT("listening", MrMachine, listening, .is_vital = true),
        MR_FACT("first_ports", MrMachine, first_ports),
        MR_FACT("origins", MrMachine, origins),
        MR_FACT("offline", MrMachine, offline),
        MR_FACT("offline_since", MrMachine, offline_since),
        MR_FACT("clock_sec", MrMachine, clock_sec),
        MR_FACT("is_late", MrMachine, is_late),
        MR_FACT("local", MrMachine, is_local),
        MR_FACT("unlisted", MrMachine, is_unlisted),
        MR_FACT("deleted", MrMachine, is_deleted),
        MR_FACT("drain", MrMachine, is_drained),
        MR_FACT("maintenance", MrMachine, is_in_maintenance),
        MR_FACT("brackets", MrMachine, needs_brackets),
        MR_FACT("replaces", MrMachine, replaces),
        MR_FACT("replaced_by", MrMachine, replaced_by),
        MR_FACT("taints", MrMachine, taints),
        MR_FACT("nodes", MrMachine, nodes),
        MR_FACT("taken_ports", MrMachine, taken_ports),
        MR_FACT("traits", MrMachine, traits),
        {},
};

static const MrFactField java_fields[] = {
        MR_FACT("path", struct JavaFact, path),
        MR_FACT("version", struct JavaFact, version),
        {},
};

static const MrFactField machine_fields[] = {
        MR_FACT(MR_MACHINE_ID_KEY, MachineFact, id),
        MR_FACT(MR_SERIAL, MachineFact, serial),
        MR_FACT_NESTED(MR_JAVA_KEY, MachineFact, java, java_fields),
        MR_FACT(MR_ISSUERS_FACT, MachineFact, issuers),
        MR_FACT(OUTDATED_KEY, MachineFact, outdated),
        MR_FACT(MR_FINAL_STOP, MachineFact, has_final_stop),
        {},
};

const MrFactField mr_environment_fields[] = {
        MR_FACT("machines", MrEnvironment, machines),
        MR_FACT("late", MrEnvironment, late),
        MR_FACT("cached", MrEnvironment, is_cached),
        MR_FACT("live", MrEnvironment, stores_secrets),
        MR_FACT("is_printed", MrEnvironment, is_printed),
        MR_FACT("domain", MrEnvironment, domain),
        MR_FACT("images", MrEnvironment, images),
        MR_FACT("services", MrEnvironment, services),
        MR_FACT("routes", MrEnvironment, routes),
        MR_FACT("builds", MrEnvironment, builds),
        MR_FACT("unreadable", MrEnvironment, unreadable),
        MR_FACT("foreign", MrEnvironment, foreign),
        MR_FACT("aside", MrEnvironment, aside),
        MR_FACT("aside_unknown", MrEnvironment, is_aside_partial),
        {},
};

MrDistribution mr_distribution_read(const MrTree *map) {
        MrDistribution fact = {.is_seen = map != NULL};

        mr_fact_read(distribution_fields, map, &fact);
        return fact;
}

MrProblem mr_problem_read(const MrTree *map) {
        MrProblem fact = {};

        mr_fact_read(problem_fields, map, &fact);
        return fact;
}

MrSetAside mr_aside_read(const MrTree *map) {
        MrSetAside fact = {.identity = mr_identity_read(mr_tree_get(map, MR_IDENTITY_KEY))};

        mr_fact_read(aside_fields, map, &fact);
        return fact;
}

MrMachine mr_machine_read(const MrTree *map) {
        MrMachine fact = {.is_seen = map != NULL};

        mr_fact_read(mr_machine_fields, map, &fact);
        return fact;
}

MachineFact facts_read_machine(const MrTree *map) {
        MachineFact fact = {};

        mr_fact_read(machine_fields, map, &fact);
        return fact;
}

MrEnvironment mr_environment_read(const MrTree *map) {
        MrEnvironment fact = {.host = mr_machine_read(map)};

        mr_fact_read(mr_environment_fields, map, &fact);
        fact.has_services = fact.services != NULL;
        return fact;
}

MrDistribution mr_distribution_find(const MrTree *list, const char *software, const char *version) {
        for (size_t i = 0; i < mr_tree_size(list); i++) {
                MrDistribution one = mr_distribution_read(mr_tree_at(list, i));
                if (mr_streq(one.software, software) && mr_streq(one.version, version))
                        return one;
        }
        return (MrDistribution){};
}

void facts_set_host(MrFacts *facts, const MrTree *host) {
        facts->host = host;
        facts->environment = mr_environment_read(host);
}

const MrEnvironment *mr_environment(const MrFacts *facts) {
        return &facts->environment;
}

const MrTree *mr_facts_host(const MrFacts *facts) {
        return facts->host;
}

const char *mr_facts_domain(const MrFacts *facts) {
        return facts->environment.domain ?: "cluster.local";
}

bool mr_facts_has_final_stop(const MrFacts *facts) {
        return facts_read_machine(facts->host).has_final_stop;
}

static MachineFact machine_of(const MrFacts *facts, const char *name) {
        return facts_read_machine(name ? mr_tree_get(facts->environment.machines, name)
                                       : facts->host);
}

const char *mr_facts_outdated(const MrFacts *facts, const char *machine) {
        return machine_of(facts, machine).outdated;
}

const char *mr_facts_java(const MrFacts *facts, const char *machine) {
        return machine_of(facts, machine).java.path;
}

long mr_facts_java_release(const MrFacts *facts, const char *machine) {
        return strtol(machine_of(facts, machine).java.version ?: "", NULL, 10);
}

const char *facts_issuer(const MrFacts *facts, const char *issuer, const char *key) {
        const MrTree *issuers = facts_read_machine(facts->host).issuers;

        return issuer ? mr_tree_get_string(mr_tree_get(issuers, issuer), key) : NULL;
}
