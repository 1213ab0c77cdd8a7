/* The state of the objects of a build; see lower/build.h. All have the key "build", their group. A
 * recipe and a run also have "fact", their entry in MR_BUILDS_FACT. That of a run is {state:
 * running, done or failed; generation, message, image, ended}. */

#include <string.h>

#include "kubernetes/lower/build.h"
#include "state.h"

#define BUILT_PATTERN "^[A-Za-z0-9][-A-Za-z0-9_.:/]*@sha256:[0-9a-f]{64}$"
#define MESSAGE_MAX 500

/* The line of the script's failure, or else the last one with text. It is empty if there is none.
 */
static char *cause_in(const char *log) {
        const char *best = "";

        for (const char *line = log; line && *line; line += *line == '\n') {
                if (mr_starts_with(line, FAILURE_PREFIX)) {
                        best = line + strlen(FAILURE_PREFIX);
                        break;
                }
                best = *line == '\n' ? best : line;
                line += strcspn(line, "\n");
        }
        size_t n = strcspn(best, "\n");
        char *cause = mr_strndup(best, n < MESSAGE_MAX ? n : MESSAGE_MAX);
        for (char *c = cause; *c; c++)
                *c = *c < ' ' || *c > '~' ? '?' : *c;
        return cause;
}

static void set_failed(MrTree *run, const char *reason, const char *log) {
        _cleanup_free_ char *cause = cause_in(log);
        _cleanup_free_ char *text =
                mr_strf("%s%s%s", reason ? reason : "", reason && *cause ? ": " : "", cause);

        mr_tree_set_string(run, "state", "failed");
        mr_tree_set_string(run, "message", *text ? text : "it gave no reason");
}

static void set_done(MrTree *run, const char *image) {
        if (!image || !mr_matches(image, BUILT_PATTERN)) {
                set_failed(run, "it reported no image with a digest", NULL);
                return;
        }
        mr_tree_set_string(run, "state", "done");
        mr_tree_set_string(run, "image", image);
}

static void set_ended(MrTree *run, const char *time) {
        if (time)
                mr_tree_set_int(run, "ended", seconds_of(time));
}

/* The container's end counts, because an injected sidecar may keep the pod running. `state` has the
 * reason why a pod does not start. */
static void read_pod(MrTree *run, const MrTree *state, const MrTree *status) {
        _cleanup_free_ char *name = mr_strf("%s" BUILD_SUFFIX, mr_tree_get_string(state, "build"));
        const MrTree *own = mr_tree_element(mr_tree_get(status, "containerStatuses"), "name", name),
                     *end = mr_tree_get(mr_tree_get(own, "state"), "terminated");
        const char *said = mr_tree_get_string(end, "message"),
                   *reason = mr_tree_get_string(end, "reason");
        _cleanup_free_ char *image = cause_in(said);

        set_ended(run, mr_tree_get_string(end, "finishedAt"));
        if (mr_tree_get_int(end, "exitCode", 1) == 0)
                set_done(run, image);
        else if (mr_tree_get(status, "reason") &&
                 mr_streq(mr_tree_get_string(status, "phase"), "Failed"))
                set_failed(run, NULL, mr_tree_get_string(state, "message"));
        else if (end || mr_streq(mr_tree_get_string(status, "phase"), "Failed"))
                set_failed(run, mr_streq(reason, "Error") ? NULL : reason, said);
        else
                object_copy(run, state, "message");
}

static void read_build(MrTree *run, const MrTree *status) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const char *phase = mr_tree_get_string(status, "phase"),
                   *reason = mr_tree_get_string(status, "reason"),
                   *message = mr_tree_get_string(status, "message"),
                   *log = mr_tree_get_string(status, "logSnippet"),
                   *name = mr_tree_get_string(status, "outputDockerImageReference"),
                   *digest = mr_tree_find_string(status, "output.to.imageDigest");

        set_ended(run, mr_tree_get_string(status, "completionTimestamp"));
        if (mr_streq(phase, "Complete"))
                set_done(run, name && digest ? mr_arena_strf(arena, "%s@%s",
                                                             image_repository(arena, name), digest)
                                             : NULL);
        else if (phase && mr_matches(phase, "^(Failed|Error|Cancelled)$"))
                set_failed(run, reason ? reason : phase, log ? log : message);
        else if (mr_streq(reason, "InvalidOutputReference"))
                mr_tree_set_string(run, "message",
                                   "its output cannot be resolved; create the ImageStream");
        else
                mr_tree_set_string(run, "message", message);
}

static MrTree *run_of(const MrTree *state, const MrTree *object, bool is_pod) {
        const MrTree *metadata = mr_tree_get(object, "metadata");
        const char *text =
                mr_tree_get_string(mr_tree_get(metadata, "annotations"), GENERATION_ANNOTATION);
        MrTree *run = mr_tree_new_map();
        int64_t generation;

        mr_tree_set_string(run, "state", "running");
        set_ended(run, mr_tree_get_string(metadata, "creationTimestamp"));
        if (text && mr_parse_int(text, &generation) == 0)
                mr_tree_set_int(run, "generation", generation);
        if (is_pod)
                read_pod(run, state, mr_tree_get(object, "status"));
        else
                read_build(run, mr_tree_get(object, "status"));
        return run;
}

/* A damaged record leads to a new build. */
static MrTree *record_of(const char *text) {
        MrTree *record = mr_json_parse(text);
        const char *image = mr_tree_get_string(record, "image");
        const char *pattern = mr_streq(image, mr_tree_get_string(record, "adopted"))
                                      ? MR_IMAGE_PATTERN
                                      : BUILT_PATTERN;

        if (mr_tree_type(record) == MR_TREE_MAP &&
            (image ? mr_matches(image, pattern) : !mr_tree_get(record, "revision")))
                return record;
        mr_tree_free(record);
        return mr_tree_new_map();
}

void state_of_build(MrTree *state, const ApiKind *kind, const MrTree *object) {
        const MrTree *annotations = mr_tree_get(mr_tree_get(object, "metadata"), "annotations");
        const char *group = mr_tree_get_string(annotations, BUILD_ANNOTATION),
                   *record = mr_tree_get_string(annotations, RECORD_ANNOTATION);
        bool is_pod = mr_streq(kind->kind, "Pod");

        if (!group || mr_tree_get(state, "set"))
                return;
        mr_tree_set_string(state, "build", group);
        if (is_pod || mr_streq(kind->kind, "Build"))
                mr_tree_set(state, "fact", run_of(state, object, is_pod));
        else if (record)
                mr_tree_set(state, "fact", record_of(record));
}
