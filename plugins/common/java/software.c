/* Looks up optional jars in a distribution. */

#include "software.h"

#include <ctype.h>
#include <string.h>

#include "environment.h"
#include "str.h"

static bool is_jar(const char *file, const char *name) {
        size_t n = strlen(name);

        return mr_starts_with(file, name) &&
               (mr_streq(file + n, ".jar") ||
                (file[n] == '-' && isdigit((unsigned char) file[n + 1])));
}

static bool has(const MrTree *jars, const char *name) {
        for (size_t i = 0; i < mr_tree_size(jars); i++)
                if (is_jar(mr_tree_string(mr_tree_at(jars, i)), name))
                        return true;
        return false;
}

static MrDistribution distribution_of(const MrFacts *facts, const char *software,
                                      const char *version) {
        return mr_distribution_find(mr_environment(facts)->host.distributions, software, version);
}

static bool is_known(MrDistribution distribution) {
        return mr_tree_size(distribution.libs) > 0;
}

bool software_has_jar(const MrFacts *facts, const char *software, const char *version,
                      const char *name) {
        MrDistribution distribution = distribution_of(facts, software, version);

        return !is_known(distribution) || has(distribution.libs, name) ||
               has(distribution.extra_jars, name);
}

const char *software_condition(MrArena *arena, const MrFacts *facts, const char *software,
                               const char *version, const char *name) {
        return is_known(distribution_of(facts, software, version))
                       ? ""
                       : mr_arena_strf(arena, "@{with:%s}", name);
}
