#include "brain.h"

#include <inttypes.h>

#include "host/common/batch.h"
#include "host/common/files.h"
#include "sdk/str.h"
#include "standby.h"

#define FILE_MAX 1024U
#define TERM_MAX ((int64_t) 1 << 53)

typedef struct Brain {
        const char *id;
        int64_t term;
        const char *name;
} Brain;

static const MrField brain_fields[] = {
        MR_STRING("id", Brain, id, .flags = MR_REQUIRED, .pattern = "^[0-9a-f]{32}$",
                  .doc = "Random id of the control host."),
        MR_INT("term", Brain, term, .flags = MR_REQUIRED, .min = 1, .max = TERM_MAX,
               .doc = "Grows with each restore."),
        MR_STRING("name", Brain, name, .flags = MR_REQUIRED, .pattern = "^[A-Za-z0-9_.-]{1,64}$",
                  .doc = "Name of its host, for messages."),
        {},
};

static int brain_check(const MrTree *tree, MrError *err) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        Brain brain = {};

        return host_table_decode(brain_fields, tree, arena, &brain, err);
}

/* `ret` is NULL if no brain has claimed this host. */
static int brain_read(const char *root, MrTree **ret, MrError *err) {
        _cleanup_dir_ HostDir dir = HOST_DIR_INIT;
        _cleanup_(mr_tree_freep) MrTree *tree = NULL;
        _cleanup_buf_ MrBuf text = {};

        *ret = NULL;
        int r = host_dir_open(root, HOST_STATE_DIRECTORY, false, &dir, err);
        if (r >= 0 && dir.fd >= 0)
                r = host_file_read(&dir, HOST_BRAIN_FILE, FILE_MAX, &text, err);
        if (r <= 0)
                return r;
        if (mr_json_read(mr_buf_text(&text), text.size, NULL, &tree, NULL) < 0 ||
            brain_check(tree, NULL) < 0)
                return mr_fail(err, MR_TRANSIENT, NULL,
                               HOST_STATE_DIRECTORY
                               "/" HOST_BRAIN_FILE " is damaged; make sure that only one millraced "
                               "manages this host, then remove the file");
        *ret = TAKE(tree);
        return 0;
}

/* An unreadable file is an empty map. It equals no brain, so the caller's Claim gets the reason. */
void host_brain_observe(const char *root, MrTree *answer) {
        MrTree *brain = NULL;

        if (brain_read(root, &brain, NULL) < 0)
                brain = mr_tree_new_map();
        if (brain)
                mr_tree_set(answer, "brain", brain);
}

static int brain_write(const char *root, const MrTree *brain, MrError *err) {
        _cleanup_dir_ HostDir dir = HOST_DIR_INIT;
        _cleanup_buf_ MrBuf text = {};

        host_standby_keep_previous(root);
        mr_json_write(brain, 0, &text);
        mr_buf_putc(&text, '\n');
        int r = host_dir_open(root, HOST_STATE_DIRECTORY, true, &dir, err);
        if (r >= 0)
                r = host_file_write(&dir, HOST_BRAIN_FILE, text.data, text.size, 0, 0644, err);
        if (r >= 0)
                r = host_dir_sync(&dir, err);
        return r < 0 ? r : 1;
}

static int64_t term_of(const MrTree *brain) {
        return mr_tree_get_int(brain, "term", 0);
}

int host_brain_admit(const char *root, const MrTree *caller, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *kept = NULL;

        int r = mr_tree_type(caller) == MR_TREE_NULL ? 0 : brain_check(caller, err);
        if (r < 0)
                return mr_error_within(err, r, "brain");
        r = brain_read(root, &kept, err);
        if (r < 0)
                return r;
        if (term_of(caller) > term_of(kept))
                return brain_write(root, caller, err);
        if (!kept || mr_tree_equal(kept, caller))
                return 0;
        /* Transient, because a daemon reads "denied" as a fault of the bus policy. */
        return mr_fail(err, MR_TRANSIENT, NULL,
                       "the millraced on %s (id %.8s, term %" PRId64
                       ") manages this host, and this "
                       "one has term %" PRId64 "; use the other and stop this one, or take over "
                       "with 'millctl host promote' on a standby, else with 'millctl restore'",
                       mr_tree_get_string(kept, "name"), mr_tree_get_string(kept, "id"),
                       term_of(kept), term_of(caller));
}
