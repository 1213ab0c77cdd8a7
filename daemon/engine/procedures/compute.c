#include "compute.h"

#include "engine/queue/queue.h"
#include "io/free-later.h"

typedef struct Work {
        MrArena *arena;
        void *input;
        MrTree *(*run)(void *input, MrArena *arena);
        MrTree *result;
} Work;

static void work_run(void *data) {
        Work *work = data;

        work->result = work->run(work->input, work->arena);
}

static void work_ended(void *data, void *userdata) {
        Computing *computing = userdata;
        Work *work = data;

        computing->result = mr_tree_new_map();
        mr_tree_set(computing->result, computing->key, TAKE(work->result));
        workqueue_add(computing->tracked, 0, "a computation has ended");
}

static void work_drop(void *data) {
        Work *work = data;

        mr_tree_free(work->result);
        mr_arena_free(work->arena);
        free(work);
}

void computing_done(Computing *computing) {
        if (computing->worker && !computing->result)
                worker_cancel(computing->worker, computing);
        free(computing->key);
        tree_free_later(computing->event, computing->result);
        *computing = (Computing){};
}

void computing_begin(Computing *computing, Tracked *tracked, const EngineArgs *args,
                     const MrComputation *asked) {
        if (mr_streq(computing->key, asked->key))
                return;
        Work *work = mr_new(Work, 1);
        *work = (Work){.arena = mr_arena_new(), .run = asked->run};
        work->input = asked->copy(asked->input, work->arena);
        computing_done(computing);
        /* After a failure the next pass asks again. */
        if (worker_run(args->worker, (WorkerTask){work_run, work_ended, work_drop, work, computing},
                       NULL) < 0)
                return work_drop(work);
        *computing = (Computing){tracked, args->event, args->worker, mr_strdup(asked->key)};
}
