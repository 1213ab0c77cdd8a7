/* KAFKA_HEAP_OPTS sets the heap and KAFKA_JVM_PERFORMANCE_OPTS the collector, unless jvmOptions set
 * them. KAFKA_OPTS adds any other option. */

#include "variables.h"

#include <inttypes.h>
#include <string.h>

#include "expand.h"
#include "flags.h"
#include "quantity.h"
#include "str.h"

#define HEAP "KAFKA_HEAP_OPTS"
#define COLLECTOR "KAFKA_JVM_PERFORMANCE_OPTS"
#define UNREAD "KAFKA_(JMX|LOG4J|GC_LOG|BRIDGE_LOG4J)_OPTS|EXTRA_ARGS"
/* As in option_check() of millrace-hostd. */
#define HOST_ALLOWS "-(X|D|ea)[^[:cntrl:]]*"
#define HOST_DENIES "-X(X:(OnError|OnOutOfMemoryError|Flags|VMOptionsFile)|run|bootclasspath).*"
#define BLANKS " \t\r\n"

static void drop_options(MrArena *arena, MrStrings *options, const char *const *starts) {
        MrStrings left = {};

        for (size_t i = 0; i < options->n; i++) {
                bool is_dropped = false;
                for (const char *const *start = starts; *start; start++)
                        is_dropped |= mr_starts_with(options->items[i], *start);
                if (!is_dropped)
                        mr_strings_add(arena, &left, options->items[i]);
        }
        *options = left;
}

/* java would take a bare word as the main class, except after an option like "--add-opens". */
static bool is_option(const MrStrings *before, const char *word) {
        const char *last = before->n > 0 ? before->items[before->n - 1] : "";

        return word[0] == '-' || (mr_starts_with(last, "--") && !strchr(last, '='));
}

/* Splits at whitespace, as a shell does with an unquoted variable. */
static MrStrings words_of(MrArena *arena, const char *text) {
        MrStrings words = {};

        for (text += strspn(text, BLANKS); *text; text += strspn(text, BLANKS)) {
                const char *word = mr_arena_strndup(arena, text, strcspn(text, BLANKS));
                if (is_option(&words, word))
                        mr_strings_add(arena, &words, word);
                text += strlen(word);
        }
        return words;
}

static void add_words(MrParts *parts, const MrStrings *words, MrWorkload *workload) {
        for (size_t i = 0; i < words->n; i++) {
                if (mr_starts_with(words->items[i], "-Xmx"))
                        workload->heap_bytes = java_heap_bytes(words->items[i] + strlen("-Xmx"));
                mr_strings_add(mr_parts_arena(parts), &workload->jvm_options, words->items[i]);
        }
}

static void apply(MrParts *parts, const JavaOptions *options, const char *name,
                  const MrStrings *words, MrWorkload *workload) {
        static const char *const heap[] = {"-Xms", "-Xmx", NULL};
        size_t n_of_heap = options ? java_heap_flags(options) : 0;
        bool has_heap = options && (options->xms || options->xmx || n_of_heap > 0);
        bool has_collector = options && options->xx.n > n_of_heap;

        if (words->n == 0 || (mr_streq(name, HEAP) && has_heap) ||
            (mr_streq(name, COLLECTOR) && has_collector))
                return;
        if (mr_streq(name, HEAP)) {
                drop_options(mr_parts_arena(parts), &workload->jvm_options, heap);
                workload->heap_bytes = 0;
        } else if (mr_streq(name, COLLECTOR))
                drop_options(mr_parts_arena(parts), &workload->jvm_options, java_usual_flags);
        add_words(parts, words, workload);
}

#define MEBIBYTE (UINT64_C(1) << 20)

static bool is_told(const MrParts *parts, const char *message) {
        for (size_t i = 0; i < mr_parts_warnings(parts); i++) {
                const char *reason, *other;
                mr_parts_warning_at(parts, i, &reason, &other);
                if (mr_streq(other, message))
                        return true;
        }
        return false;
}

/* The JVM eventually uses its whole heap, plus native memory. A derived heap leaves this much. */
static uint64_t largest_heap(uint64_t limit) {
        return limit - (limit / 4 < 512 * MEBIBYTE ? limit / 4 : 512 * MEBIBYTE);
}

static void warn_of_heap(MrParts *parts, const MrWorkload *workload) {
        MrArena *arena = mr_parts_arena(parts);
        uint64_t limit = workload->memory_limit, heap = workload->heap_bytes;

        if (limit == 0 || heap <= largest_heap(limit))
                return;
        const char *message =
                mr_arena_strf(arena,
                              "%s: a heap of %s %s the memory limit of %s, so nodes %s killed "
                              "when it fills; lower -Xmx to %" PRIu64 "m or raise the limit",
                              workload->group, MR_FORMAT_SIZE(heap, MR_SIZE_QUANTITY),
                              heap < limit ? "is too close to" : "does not fit into",
                              MR_FORMAT_SIZE(limit, MR_SIZE_QUANTITY),
                              heap < limit ? "may be" : "are", largest_heap(limit) / MEBIBYTE);
        if (!is_told(parts, message))
                mr_parts_warn(parts, "HeapTooLarge", "%s", message);
}

void java_warn(MrParts *parts, const char *reason, const char *format, ...) {
        va_list arguments;

        va_start(arguments, format);
        _cleanup_free_ char *message = mr_vstrf(format, arguments);
        va_end(arguments);
        if (!is_told(parts, message))
                mr_parts_warn(parts, reason, "%s", message);
}

static void warn_of_variable(MrParts *parts, const char *name, const char *words) {
        java_warn(parts, "IgnoredOption", "the variable %s %s", name, words);
}

static bool is_of_kafka(const char *name) {
        return mr_streq(name, HEAP) || mr_streq(name, COLLECTOR) || mr_streq(name, "KAFKA_OPTS");
}

static bool has_options(const char *name, const MrWorkload *workload) {
        return is_of_kafka(name) || mr_streq(name, "STRIMZI_JAVA_SYSTEM_PROPERTIES") ||
               (strstr(workload->main_class, ".bridge.") &&
                mr_matches(name, "(STRIMZI_)?JAVA_OPTS"));
}

static MrStrings allowed_on_host(MrParts *parts, const char *name, const MrStrings *words) {
        MrArena *arena = mr_parts_arena(parts);
        MrStrings allowed = {};

        for (size_t i = 0; i < words->n; i++) {
                const char *word = words->items[i];
                if (mr_matches(word, HOST_ALLOWS) && !mr_matches(word, HOST_DENIES))
                        mr_strings_add(arena, &allowed, word);
                else if (*word == '-')
                        warn_of_variable(parts, name,
                                         mr_arena_strf(arena,
                                                       "has the option %.*s, which a host does not "
                                                       "allow; remove it",
                                                       (int) strcspn(word, "="), word));
        }
        return allowed;
}

/* Values of Secrets must stay off the command line. */
static MrStrings options_in(MrParts *parts, const MrFacts *facts, const MrTree *variables,
                            size_t i) {
        const char *name = mr_tree_get_string(mr_tree_at(variables, i), "name"),
                   *text = variable_expand(parts, variables, i, NULL, NULL);

        if (!text) {
                warn_of_variable(
                        parts, name,
                        "gives the JVM no options from valueFrom; write them into its value");
                text = mr_parts_literal(parts,
                                        mr_tree_get_string(mr_tree_at(variables, i), "value"));
        }
        MrStrings words = words_of(mr_parts_arena(parts), text ? text : "");
        return java_is_in_container(facts) ? words : allowed_on_host(parts, name, &words);
}

/* The options as 0.2 made them, so that an upgrade restarts no node. A changed variable still
 * restarts it, because the variables are in its fingerprint too. */
static MrStrings compared_options(MrParts *parts, const MrFacts *facts, const JavaOptions *options,
                                  const MrTree *variables, const MrWorkload *workload) {
        MrWorkload former = {.jvm_options =
                                     mr_workload_compared_options(mr_parts_arena(parts), workload)};

        for (size_t i = 0; i < mr_tree_size(variables) && java_is_in_container(facts); i++) {
                const char *name = mr_tree_get_string(mr_tree_at(variables, i), "name"),
                           *text = mr_tree_get_string(mr_tree_at(variables, i), "value");
                if (!text || !is_of_kafka(name))
                        continue;
                MrStrings words = words_of(mr_parts_arena(parts), mr_parts_literal(parts, text));
                apply(parts, options, name, &words, &former);
        }
        return former.jvm_options;
}

/* The launcher falls back to /tmp, unless a drop-in has opened the directory. */
static void warn_of_tmpdir(MrParts *parts, const MrWorkload *workload) {
        static const char prefix[] = "-Djava.io.tmpdir=";

        for (size_t i = 0; i < workload->jvm_options.n; i++) {
                const char *option = workload->jvm_options.items[i];
                if (mr_starts_with(option, prefix) &&
                    !mr_matches(option + strlen(prefix), "^(/var)?/tmp(/.*)?$"))
                        java_warn(parts, "IgnoredOption",
                                  "java.io.tmpdir is %s, but a node on a host uses /tmp unless a "
                                  "drop-in lets it write there; remove the property, or name a "
                                  "directory in /tmp or /var/tmp",
                                  option + strlen(prefix));
        }
}

void java_apply_variables(MrParts *parts, const MrFacts *facts, const JavaOptions *options,
                          const MrTree *container, MrWorkload *workload) {
        /* On a host, the variables of other nodes serve only placeholders. */
        bool is_read = java_is_in_container(facts) || mr_streq(workload->role, "connect");
        const MrTree *variables = is_read ? mr_tree_get(container, "env") : NULL;

        workload->compared_options = compared_options(parts, facts, options, variables, workload);
        for (size_t i = 0; i < mr_tree_size(variables); i++) {
                const char *name = mr_tree_get_string(mr_tree_at(variables, i), "name");
                if (name && has_options(name, workload)) {
                        MrStrings words = options_in(parts, facts, variables, i);
                        apply(parts, options, name, &words, workload);
                } else if (name && mr_matches(name, UNREAD))
                        warn_of_variable(parts, name,
                                         "has no effect, because no start script runs; use "
                                         "jvmOptions, jmxOptions or logging");
                else if (mr_streq(name, "CLASSPATH") && !java_is_in_container(facts))
                        warn_of_variable(parts, name,
                                         "has no effect on a host, because it can load code; put "
                                         "the jars into the extras of the distribution");
        }
        workload->n_replaced = workload->jvm_options.n;
        warn_of_heap(parts, workload);
        if (options || variables)
                flags_warn(parts, facts, workload);
        if (!java_is_in_container(facts))
                warn_of_tmpdir(parts, workload);
}
