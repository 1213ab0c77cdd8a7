/* The example platform acts for real. A script stands in for Java. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <signal.h>
#include <unistd.h>

#include "claim-fact.h"
#include "io/plugins.h"
#include "rig.h"

/* Its arguments are -cp, the jars, the class and the marker. Its node ignores SIGTERM on request.
 */
#define JAVA                                                                                       \
        "#!/bin/sh\n[ $3 = a.Main ] || { echo id=0 >$4; exit; }\n"                                 \
        "[ ! -e $0.deaf ] || trap \"\" TERM\ntouch $0.ran\nexec sleep ${LIFE:-600}\n"

typedef struct Example {
        char *folder;
        sd_event *event;
        MrPlatform *platform;
        /* of the call that is under way */
        bool is_done;
        int result;
        MrError *err;
        MrObservation *seen;
} Example;

void processes_shell(World *w, const char *script) {
        const char *folder = ((Example *) w->state)->folder;

        assert_int_equal(system(mr_arena_strf(w->arena,
                                              "top=%s; mkdir -p $top/disk/" RIG_OWNER
                                              " && cd $top/disk/" RIG_OWNER " && { %s; }",
                                              folder, script)),
                         0);
}

static void on_changed(void *userdata _unused_, const char *ns _unused_,
                       const char *name _unused_) {
}

static void begin(World *w) {
        static Plugins plugins;
        Example *e = w->state = mr_arena_new_array(w->arena, Example, 1);
        const char *build = getenv("MILLRACE_PLUGINS") ?: "build";
        sigset_t child;

        if (plugins.n == 0)
                assert_int_equal(plugins_load(mr_arena_strf(w->arena, "%s/packaging/sdk", build),
                                              getuid(), NULL, NULL, &plugins, NULL),
                                 0);
        const MrPlugin *plugin = plugins_find_platform(&plugins, w->rig->platform);
        assert_non_null(plugin);
        w->ops = plugin->platform;
        /* The script must be executable, which /tmp may forbid. */
        _cleanup_free_ char *base = realpath(build, NULL);
        e->folder = mkdtemp(mr_arena_strf(w->arena, "%s/processes-XXXXXX", base));
        assert_non_null(e->folder);
        processes_shell(w, "cd $top && mkdir libs && touch libs/a.jar && printf %s '" JAVA
                           "' >java && chmod +x java");
        _cleanup_(mr_tree_freep) MrTree *config =
                mr_json_parse("{\"resource\": \"" RIG_OWNER
                              "\", \"software\": \"kafka\", \"version\": \"3.9.1\"}");
        mr_tree_set_string(config, "directory", mr_arena_strf(w->arena, "%s/disk", e->folder));
        mr_tree_set_string(config, "libs", mr_arena_strf(w->arena, "%s/libs", e->folder));
        mr_tree_set_string(config, "java", mr_arena_strf(w->arena, "%s/java", e->folder));
        sigemptyset(&child);
        sigaddset(&child, SIGCHLD);
        assert_int_equal(sigprocmask(SIG_BLOCK, &child, NULL), 0);
        assert_int_equal(sd_event_new(&e->event), 0);
        assert_int_equal(w->ops->open(w->ops, &(MrPlatformArgs){e->event, config, on_changed},
                                      &e->platform, NULL),
                         0);
}

static void finish(Example *e, int r, const MrError *err) {
        e->is_done = true;
        e->result = r < 0 ? mr_fail(e->err, err->kind, NULL, "%s", err->message) : 0;
}

static void on_observed(void *userdata, int r, const MrError *err, MrObservation *take_seen) {
        if (r >= 0)
                *((Example *) userdata)->seen = *take_seen;
        finish(userdata, r, err);
}

static void on_applied(void *userdata, int r, const MrError *err, MrResults results) {
        assert_int_equal(results.n_done, r >= 0);
        finish(userdata, r, err);
}

/* The callback must come from the loop. */
static int await(Example *e, MrError *err) {
        assert_false(e->is_done);
        e->err = err;
        while (!e->is_done)
                assert_true(sd_event_run(e->event, UINT64_MAX) >= 0);
        e->is_done = false;
        return e->result;
}

int processes_observe(World *w, MrObservation *ret, MrError *err) {
        Example *e = w->state;

        e->seen = ret;
        assert_int_equal(w->ops->observe(e->platform, on_observed, e, NULL), 0);
        return await(e, err);
}

int processes_apply(World *w, MrVerb verb, const MrManifest *manifest, MrError *err) {
        Example *e = w->state;
        const MrAction action = {verb, manifest, "default", RIG_NODE, "kafka"};

        assert_int_equal(w->ops->apply(e->platform, &action, 1, on_applied, e, NULL), 0);
        return await(e, err);
}

static void observe(World *w, MrObservation *ret) {
        assert_int_equal(processes_observe(w, ret, NULL), 0);
}

static void run(World *w) {
        for (size_t i = 0; i < mr_manifests_size(w->wanted); i++)
                assert_int_equal(
                        processes_apply(w, MR_VERB_CREATE, mr_manifests_at(w->wanted, i), NULL), 0);
        assert_int_equal(processes_apply(w, MR_VERB_START, NULL, NULL), 0);
        processes_shell(w, "timeout 100 sh -c \"until [ -e $top/java.ran ]; do sleep .02; done\"");
}

static void lose_disk(World *w) {
        processes_shell(w, "rm -r claims/" RIG_CLAIM);
}

static bool starts_alone(World *w, const char *damage) {
        const char *ran = mr_arena_strf(w->arena, "%s/java.ran", ((Example *) w->state)->folder);

        processes_shell(w, mr_arena_strf(w->arena,
                                         "rm $top/java.ran && (cd claims/" RIG_CLAIM
                                         "/data && %s) && { LIFE=0 sh nodes/" RIG_NODE
                                         "/start 2>/dev/null; true; }",
                                         damage));
        return access(ran, F_OK) == 0;
}

static void end(World *w) {
        Example *e = w->state;

        assert_int_equal(processes_apply(w, MR_VERB_STOP, NULL, NULL), 0);
        w->ops->close(e->platform);
        sd_event_unref(e->event);
        processes_shell(w, "rm -r $top");
}

const Rig rig_of_processes = {"processes", begin, observe, run, lose_disk, end, starts_alone};
