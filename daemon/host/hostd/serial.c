#include "serial.h"

#include <inttypes.h>
#include <string.h>

#include "brain.h"
#include "fact-keys.h"
#include "host/common/batch.h"
#include "host/common/files.h"
#include "sdk/str.h"
#include "standby.h"

#define SERIAL_FILE "serial.json"
#define SERIAL_MAX ((int64_t) 1 << 53)

typedef struct Serial {
        int64_t serial, since;
} Serial;

static const MrField serial_fields[] = {
        MR_INT(MR_SERIAL, Serial, serial, .min = 0, .max = SERIAL_MAX, .fallback = "0",
               .doc = "Rises with each change of the daemon's state."),
        MR_INT(MR_SERIAL_SINCE, Serial, since, .min = 0, .max = SERIAL_MAX, .fallback = "0",
               .doc = "The first serial after that state last went back."),
        {},
};

/* Each term has its own id, and a daemon without Hosts has none. A damaged file counts as none, and
 * the daemon then sends its serial again. */
static int64_t serial_read(const char *root, const MrTree *brain) {
        _cleanup_dir_ HostDir dir = HOST_DIR_INIT;

        if (host_dir_open(root, HOST_STATE_DIRECTORY, false, &dir, NULL) < 0 || dir.fd < 0)
                return 0;
        _cleanup_(mr_tree_freep) MrTree *kept = host_json_read(&dir, SERIAL_FILE);
        int64_t serial = mr_tree_get_int(kept, MR_SERIAL, 0);
        bool is_of_term = mr_streq(mr_tree_get_string(kept, "id"), mr_tree_get_string(brain, "id"));
        return is_of_term && serial > 0 && serial <= SERIAL_MAX ? serial : 0;
}

void host_serial_observe(const char *root, const MrTree *brain, MrTree *host) {
        mr_tree_set_int(host, MR_SERIAL, serial_read(root, brain));
}

static int serial_write(const char *root, const MrTree *brain, int64_t serial, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *kept = mr_tree_new_map();
        _cleanup_dir_ HostDir dir = HOST_DIR_INIT;

        mr_tree_set_string(kept, "id", mr_tree_get_string(brain, "id"));
        mr_tree_set_int(kept, MR_SERIAL, serial);
        int r = host_dir_open(root, HOST_STATE_DIRECTORY, true, &dir, err);
        if (r >= 0)
                r = host_json_write(&dir, SERIAL_FILE, kept, err);
        return r < 0 ? r : host_dir_sync(&dir, err);
}

static int serial_take(const char *root, const MrTree *brain, const MrTree *given, MrError *err) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const int64_t kept = serial_read(root, brain);
        Serial caller = {};

        int r = host_table_decode(serial_fields, given, arena, &caller, err);
        if (r < 0 || caller.serial == kept)
                return r;
        if (caller.serial < kept)
                return mr_fail(err, MR_CONFLICT, NULL,
                               "the daemon's state (serial %" PRId64 ") is older than the one that "
                               "this host has seen (serial %" PRId64 "); see 'millctl review'",
                               caller.serial, kept);
        if (kept > 0 && kept < caller.since)
                host_standby_keep_previous(root);
        return serial_write(root, brain, caller.serial, err);
}

int host_serial_admit(const char *root, MrTree *request, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *given = mr_tree_new_map();
        const MrTree *brain = mr_tree_get(request, "brain");

        for (const MrField *field = serial_fields; field->name; field++) {
                if (!mr_tree_get(request, field->name))
                        continue;
                mr_tree_set(given, field->name, mr_tree_copy(mr_tree_get(request, field->name)));
                mr_tree_remove(request, field->name);
        }
        int r = host_brain_admit(root, brain, err);
        if (r >= 0)
                r = serial_take(root, brain, given, err);
        if (brain)
                mr_tree_remove(request, "brain");
        return r;
}

int host_serial_advance(const char *root, const char *text, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *request = NULL;

        int r = mr_json_read(text, strlen(text), NULL, &request, err);
        if (r >= 0 && mr_tree_get_int(request, MR_SERIAL, -1) < 0)
                return mr_fail(err, MR_INVALID, MR_SERIAL, "it is missing; send a number");
        return r < 0 ? r : host_serial_admit(root, request, err);
}
