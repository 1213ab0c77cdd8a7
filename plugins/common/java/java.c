/* jvmOptions and resources: rows, and the command line options they stand for. */

#include "java.h"

#include <ctype.h>
#include <inttypes.h>
#include <string.h>
#include <strings.h>

#include "environment.h"
#include "str.h"
#include "variables.h"

#define MEBIBYTE (UINT64_C(1) << 20)
#define DEFAULT_XMS "128M"
/* No node starts with less. Such a size has a wrong unit, or none. */
#define MEMORY_MIN (32 * MEBIBYTE)
#define HEAP_MIN (4 * MEBIBYTE)

/* A spec may not set options that run commands or read other files. */
static const char *const refused_flags[] = {"OnError", "OnOutOfMemoryError", "Flags",
                                            "VMOptionsFile"};

static bool is_flag_name(const char *name) {
        if (!isalpha((unsigned char) *name))
                return false;
        while (isalnum((unsigned char) *name))
                name++;
        return !*name;
}

static int flag_name_check(const char *name, MrError *err) {
        if (!is_flag_name(name))
                return mr_fail(err, MR_INVALID, NULL,
                               "is not a name of a JVM flag; use letters and digits, without '+', "
                               "'-' and '='");
        for (size_t i = 0; i < MR_ELEMENTS(refused_flags); i++)
                if (mr_streq(name, refused_flags[i]))
                        return mr_fail(err, MR_INVALID, NULL,
                                       "this flag runs commands or reads other files; remove it");
        return 0;
}

static bool is_one_line(const char *text) {
        for (; *text; text++)
                if (iscntrl((unsigned char) *text))
                        return false;
        return true;
}

static int flag_check(const MrPair *flag, MrError *err) {
        _cleanup_buf_ MrBuf path = {};
        int r = flag_name_check(flag->key, err);

        if (r >= 0 && !is_one_line(flag->value))
                r = mr_fail(err, MR_INVALID, NULL, "has line breaks; write it on one line");
        if (r >= 0)
                return 0;
        mr_tree_path_key(&path, "-XX");
        mr_tree_path_key(&path, flag->key);
        return mr_error_within(err, r, "%s", mr_buf_text(&path));
}

int java_options_rule(const void *object, MrError *err) {
        const JavaOptions *options = object;

        for (size_t i = 0; i < options->xx.n; i++) {
                int r = flag_check(&options->xx.items[i], err);
                if (r < 0)
                        return r;
        }
        if (options->xms && options->xmx &&
            java_heap_bytes(options->xms) > java_heap_bytes(options->xmx))
                return mr_fail(err, MR_INVALID, "-Xms",
                               "the initial heap size %s is more than -Xmx %s; lower one or raise "
                               "the other",
                               options->xms, options->xmx);
        return 0;
}

static int property_rule(const void *object, MrError *err) {
        const JavaProperty *property = object;

        if (property->value && !is_one_line(property->value))
                return mr_fail(err, MR_INVALID, "value",
                               "a system property has line breaks; write it on one line");
        return 0;
}

static const MrField property_fields[] = {
        MR_STRING("name", JavaProperty, name, .pattern = "^[A-Za-z0-9][A-Za-z0-9._-]*$",
                  .form = "letters, digits, '.', '_' and '-'", .flags = MR_REQUIRED,
                  .doc = "Name of the system property, as in -Dname=value."),
        MR_STRING("value", JavaProperty, value, .doc = "Value of the system property."),
        {},
};

#define HEAP_PATTERN "^[0-9]+[mMgG]?$"
#define HEAP_FORM "a size such as 512m or 2g"

const MrField java_options_fields[] = {
        MR_STRING("-Xms", JavaOptions, xms, .pattern = HEAP_PATTERN, .form = HEAP_FORM,
                  .doc = "Initial heap size, such as 512m; 128M by default."),
        MR_STRING("-Xmx", JavaOptions, xmx, .pattern = HEAP_PATTERN, .form = HEAP_FORM,
                  .doc = "Maximum heap size. The default is a share of the memory limit: half for "
                         "Kafka, at most 5 GiB, three quarters for ZooKeeper, at most 2 GiB. "
                         "Without a limit it is 1 GiB and 512 MiB on hosts, and Java's default in "
                         "a container."),
        MR_MAP("-XX", JavaOptions, xx,
               .doc = "Flags of the virtual machine by name: true and false turn a flag on and "
                      "off, and other values are assigned. MaxRAMPercentage and "
                      "InitialRAMPercentage replace the defaults of -Xmx and -Xms. Any other flag "
                      "replaces the default flags, which select and tune G1."),
        MR_BOOL("gcLoggingEnabled", JavaOptions, gc_logging, .fallback = "false",
                .doc = "Writes the garbage collector's log to the log of the node."),
        MR_LIST("javaSystemProperties", JavaOptions, properties, JavaProperty, property_fields,
                .rule = property_rule, .doc = "More system properties of the process."),
        {},
};

static const MrField amounts_fields[] = {
        MR_BYTES("memory", Amounts, memory, .unit = "bytes", .doc = "Memory, for example 2Gi."),
        MR_MILLI("cpu", Amounts, cpu, .unit = "cores",
                 .doc = "Processor time, for example 500m for half a core."),
        MR_TREE("ephemeral-storage", Amounts, not_yet, .flags = MR_POD,
                .doc = "Scratch space on the node's disk."),
        MR_TREE("*", Amounts, not_yet, .flags = MR_POD,
                .doc = "Other resources, such as hugepages-2Mi."),
        {},
};

const MrField resources_fields[] = {
        MR_OBJECT("limits", Resources, limits, Amounts, amounts_fields,
                  .doc = "The limits of one node. A change applies to the running process."),
        MR_OBJECT("requests", Resources, requests, Amounts, amounts_fields,
                  .doc = "The resources that are reserved for one node."),
        MR_TREE("claims", Resources, not_yet, .flags = MR_NOT_YET | MR_POD,
                .doc = "Claims of dynamically allocated devices."),
        {},
};

uint64_t java_heap_bytes(const char *text) {
        uint64_t value = 0;

        if (!text || !isdigit((unsigned char) *text))
                return 0;
        for (; isdigit((unsigned char) *text); text++) {
                if (value > UINT64_MAX / 2048 / MEBIBYTE)
                        return 0;
                value = value * 10 + (uint64_t) (*text - '0');
        }
        if (*text == 'm' || *text == 'M')
                return value * MEBIBYTE;
        if (*text == 'g' || *text == 'G')
                return value * MEBIBYTE * 1024;
        return *text ? 0 : value;
}

static bool is_too_small(uint64_t memory) {
        return memory > 0 && memory < MEMORY_MIN;
}

static int admit_limit(const MrTree *section, MrError *err) {
        static const char path[] = "resources.limits.memory";
        _cleanup_buf_ MrBuf buf = {};
        uint64_t bytes;

        if (!mr_tree_text(mr_tree_find(section, path, false), &buf))
                return 0;
        const char *text = mr_buf_text(&buf);
        if (mr_parse_bytes(text, &bytes) < 0 || !is_too_small(bytes))
                return 0;
        const char *number = mr_matches(text, "[1-9][0-9]{2,4}m?") ? text : "768";
        return mr_fail(err, MR_INVALID, path,
                       "no JVM can start in %s%s; write a size such as %.*sMi", text,
                       mr_ends_with(text, "m")       ? ", because m means thousandths of a byte"
                       : mr_matches(text, "[0-9.]+") ? " bytes"
                                                     : "",
                       (int) strcspn(number, "m"), number);
}

static int admit_sizes(const MrTree *section, MrError *err) {
        static const struct {
                const char *name;
                uint64_t min;
        } heaps[] = {{"-Xmx", HEAP_MIN}, {"-Xms", MEBIBYTE}};

        for (size_t i = 0; i < MR_ELEMENTS(heaps); i++) {
                const char *text =
                        mr_tree_get_string(mr_tree_get(section, "jvmOptions"), heaps[i].name);
                uint64_t bytes = java_heap_bytes(text);
                if (bytes == 0 || bytes >= heaps[i].min)
                        continue;
                int r = mr_fail(err, MR_INVALID, heaps[i].name,
                                "a heap of %" PRIu64 " bytes is too small; write " HEAP_FORM,
                                bytes);
                return mr_error_within(err, r, "jvmOptions");
        }
        return admit_limit(section, err);
}

int java_admit(const MrResource *resource, MrError *err) {
        static const char *const sections[] = {"spec", "spec.kafka", "spec.zookeeper"};

        for (size_t i = 0; i < MR_ELEMENTS(sections); i++) {
                int r = admit_sizes(mr_tree_find(resource->tree, sections[i], false), err);
                if (r < 0)
                        return mr_error_within(err, r, "%s", sections[i]);
        }
        return 0;
}

static uint64_t heap_from(const Resources *resources, const JavaHeap *heap) {
        uint64_t memory = 0;

        if (resources && resources->limits)
                memory = resources->limits->memory;
        if (!memory && resources && resources->requests)
                memory = resources->requests->memory;
        if (!memory)
                return heap->usual;
        uint64_t part = memory / 100 * heap->percent + memory % 100 * heap->percent / 100;
        return part < heap->max ? part : heap->max;
}

#define FIRST_PERCENTAGE "InitialRAMPercentage"
#define MOST_PERCENTAGE "MaxRAMPercentage"

static bool has_flag(const JavaOptions *options, const char *name) {
        return options && mr_pairs_get(&options->xx, name);
}

/* The value of -Xmx, or NULL to leave it to the JVM or to a percentage flag. */
static const char *most_heap(MrArena *arena, const JavaOptions *options, const Resources *resources,
                             const JavaHeap *heap) {
        uint64_t floor = java_heap_bytes(options ? options->xms : NULL);

        if (options && options->xmx)
                return options->xmx;
        uint64_t most = has_flag(options, MOST_PERCENTAGE) ? 0 : heap_from(resources, heap);
        if (most > 0 && most < HEAP_MIN && floor < HEAP_MIN)
                most = heap->usual;
        if (most == 0)
                return NULL;
        /* Raise a derived -Xmx to the user's -Xms, or the JVM would not start. */
        if (floor > most)
                most = floor;
        return mr_arena_strf(arena, "%" PRIu64 "m", most / MEBIBYTE);
}

static const char *first_heap(const JavaOptions *options, const char *xmx) {
        if (options && options->xms)
                return options->xms;
        if (has_flag(options, FIRST_PERCENTAGE))
                return NULL;
        return xmx && java_heap_bytes(xmx) < java_heap_bytes(DEFAULT_XMS) ? xmx : DEFAULT_XMS;
}

static void add_heap(MrArena *arena, const JavaOptions *options, const Resources *resources,
                     const JavaHeap *heap, MrWorkload *workload) {
        const char *xmx = most_heap(arena, options, resources, heap),
                   *xms = first_heap(options, xmx);

        workload->heap_bytes = java_heap_bytes(xmx);
        if (xms)
                mr_strings_add(arena, &workload->jvm_options, mr_arena_strf(arena, "-Xms%s", xms));
        if (xmx)
                mr_strings_add(arena, &workload->jvm_options, mr_arena_strf(arena, "-Xmx%s", xmx));
}

static void add_flag(MrArena *arena, const MrPair *flag, MrStrings *ret) {
        bool is_on = strcasecmp(flag->value, "true") == 0;

        if (is_on || strcasecmp(flag->value, "false") == 0)
                mr_strings_add(arena, ret,
                               mr_arena_strf(arena, "-XX:%c%s", is_on ? '+' : '-', flag->key));
        else
                mr_strings_add(arena, ret,
                               mr_arena_strf(arena, "-XX:%s=%s", flag->key, flag->value));
}

/* The JVM needs Unlock flags before the flags they unlock. */
static void add_flags(MrArena *arena, const MrPairs *flags, MrStrings *ret) {
        for (int pass = 0; pass < 2; pass++)
                for (size_t i = 0; i < flags->n; i++)
                        if (mr_starts_with(flags->items[i].key, "Unlock") == (pass == 0))
                                add_flag(arena, &flags->items[i], ret);
}

const char *const java_usual_flags[] = {
        "-XX:+UseG1GC",
        "-XX:MaxGCPauseMillis=20",
        "-XX:InitiatingHeapOccupancyPercent=35",
        "-XX:+ExplicitGCInvokesConcurrent",
        NULL,
};

size_t java_heap_flags(const JavaOptions *options) {
        return (size_t) has_flag(options, FIRST_PERCENTAGE) + has_flag(options, MOST_PERCENTAGE);
}

static void add_collector(MrArena *arena, const JavaOptions *options, MrStrings *ret) {
        bool is_chosen = options && options->xx.n > java_heap_flags(options);

        for (size_t i = 0; java_usual_flags[i] && !is_chosen; i++)
                mr_strings_add(arena, ret, java_usual_flags[i]);
        if (options)
                add_flags(arena, &options->xx, ret);
        mr_strings_add(arena, ret, "-XX:+ExitOnOutOfMemoryError");
}

bool java_is_in_container(const MrFacts *facts) {
        return mr_environment(facts)->has_services;
}

/* The JVM's default heap is a quarter of the memory. That suits a container, but not a host that
 * several nodes share. */
JavaHeap java_heap(const MrFacts *facts, unsigned percent, uint64_t max, uint64_t usual) {
        return (JavaHeap){
                .percent = percent, .max = max, .usual = java_is_in_container(facts) ? 0 : usual};
}

/* A stored resource may have a limit that java_admit() refuses. It would kill all nodes at once. */
static void guard_memory(MrParts *parts, MrWorkload *workload) {
        if (is_too_small(workload->memory_limit)) {
                workload->memory_limit = 0;
                java_warn(parts, "IgnoredOption",
                          "resources.limits.memory is ignored, because no JVM can start in it; "
                          "write a size such as 768Mi");
        }
        if (is_too_small(workload->memory_request))
                java_warn(parts, "MemoryTooSmall",
                          "resources.requests.memory is less than any JVM needs; write a size such "
                          "as 512Mi, not 512m or 512");
}

void java_apply(MrParts *parts, const JavaOptions *options, const Resources *resources,
                const JavaHeap *heap, MrWorkload *workload) {
        MrStrings *flags = &workload->jvm_options;
        MrArena *arena = mr_parts_arena(parts);
        size_t first = flags->n;

        add_heap(arena, options, resources, heap, workload);
        add_collector(arena, options, flags);
        mr_strings_add(arena, flags, "-Djava.awt.headless=true");
        if (options && options->gc_logging > 0)
                mr_strings_add(arena, flags, "-Xlog:gc*:stdout:time");
        for (size_t i = 0; options && i < options->properties.n; i++) {
                const JavaProperty *property = (const JavaProperty *) options->properties.items + i;
                mr_strings_add(arena, flags,
                               mr_arena_strf(arena, "-D%s=%s", property->name,
                                             property->value ? property->value : ""));
        }
        for (size_t i = first; i < flags->n; i++)
                flags->items[i] = mr_parts_literal(parts, flags->items[i]);
        if (resources && resources->limits) {
                workload->memory_limit = resources->limits->memory;
                workload->cpu_limit = resources->limits->cpu;
        }
        if (resources && resources->requests) {
                workload->memory_request = resources->requests->memory;
                workload->cpu_request = resources->requests->cpu;
        }
        guard_memory(parts, workload);
}
