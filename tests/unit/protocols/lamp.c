/* A plugin with a protocol of its own, built from the SDK alone. A lamp listens on a UDP port. The
 * request "?" reads its color, and any other request sets it. The answer is the color, or "no". */

#include <arpa/inet.h>
#include <errno.h>
#include <string.h>
#include <systemd/sd-event.h>
#include <unistd.h>

#include "plugin.h"
#include "str.h"

typedef struct Session {
        int fd;
        sd_event_source *source;
        bool is_change;
        MrProtocolDone done;
        void *userdata;
} Session;

static int on_answer(sd_event_source *source _unused_, int fd, uint32_t events _unused_,
                     void *userdata) {
        const Session *session = userdata;
        MrTree *result = session->is_change ? mr_tree_new_list() : mr_tree_new_map();
        MrTree *map = session->is_change ? mr_tree_append(result, mr_tree_new_map()) : result;
        char color[32] = "";

        if (recv(fd, color, sizeof(color) - 1, 0) < 0 || mr_streq(color, "no")) {
                mr_tree_set_string(map, "error", "the lamp refuses");
                mr_tree_set_bool(map, "invalid", true);
        } else
                mr_tree_set_string(mr_tree_need_map(map, "found"), "color", color);
        session->done(session->userdata, result);
        return 0;
}

static void close_session(void *link) {
        Session *session = link;

        sd_event_source_disable_unref(session->source);
        if (session->fd >= 0)
                close(session->fd);
        free(session);
}

static int open_session(const MrProtocolArgs *args, void **ret, MrError *err) {
        const MrTree *address = mr_tree_at(mr_tree_get(args->access, "addresses"), 0);
        struct sockaddr_in to = {.sin_family = AF_INET,
                                 .sin_port = htons((uint16_t) mr_tree_get_int(address, "port", 0)),
                                 .sin_addr.s_addr = inet_addr(mr_tree_get_string(address, "host"))};
        Session *session = mr_new(Session, 1);

        session->fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
        int r = session->fd < 0 || connect(session->fd, (struct sockaddr *) &to, sizeof(to)) < 0
                        ? -EIO
                        : sd_event_add_io(args->event, &session->source, session->fd, EPOLLIN,
                                          on_answer, session);
        if (r < 0) {
                close_session(session);
                (void) mr_fail(err, MR_TRANSIENT, NULL, "cannot reach the lamp");
                return r;
        }
        *ret = session;
        return 0;
}

static void ask(Session *session, const char *request, MrProtocolDone done, void *userdata) {
        session->is_change = !mr_streq(request, "?");
        session->done = done;
        session->userdata = userdata;
        (void) send(session->fd, request, strlen(request), 0);
}

static int look(const MrProtocolArgs *args, const MrProbe *probe _unused_, MrProtocolDone done,
                void *userdata, void **ret, MrError *err) {
        int r = open_session(args, ret, err);

        if (r >= 0)
                ask(*ret, "?", done, userdata);
        return r;
}

static void change(void *link, const MrTree *changes, MrProtocolDone done, void *userdata) {
        ask(link, mr_tree_get_string(mr_tree_get(mr_tree_at(changes, 0), "wanted"), "color"), done,
            userdata);
}

static int desire(const MrResource *resource, const void *spec _unused_, const MrFacts *facts,
                  MrDesired *ret, MrError *err _unused_) {
        MrArena *arena = mr_parts_arena(ret->parts);
        MrProbe *probe = mr_arena_new_array(arena, MrProbe, 1);
        const MrTree *found = mr_tree_get(mr_facts_view(facts, "light"), "found");
        MrEntity bulb = {.kind = "Bulb",
                         .name = "main",
                         .found = found,
                         .wanted = mr_tree_get(resource->tree, "spec"),
                         .probe = "light",
                         .is_unknown = !found};

        *probe = (MrProbe){.name = "light", .protocol = "lamp", .endpoint = "switch"};
        mr_strings_add(arena, &probe->nodes, "desk-0");
        ret->probes = (MrProbes){probe, 1};
        mr_parts_add(ret->parts, (MrPart){.kind = MR_PART_ENTITY, .entity = bulb});
        mr_tree_set_string(ret->status, "shines", mr_tree_get_string(found, "color"));
        if (mr_streq(mr_tree_get_string(found, "color"), "blue")) {
                mr_parts_warn(ret->parts, "Cold", "blue is cold");
                mr_waitf(ret->parts, (MrWait){MR_GATE_SPEC, .reason = "Dim"},
                         "blue needs a stronger bulb");
        }
        return 0;
}

typedef struct LampSpec {
        const char *color;
} LampSpec;

static const MrField fields[] = {MR_STRING("color", LampSpec, color, .doc = "Its color."), {}};
static const char *const versions[] = {"v1", NULL};
static const MrKind kind = {.group = "example.com",
                            .versions = versions,
                            .name = "Lamp",
                            .plural = "lamps",
                            .spec = fields,
                            .spec_size = sizeof(LampSpec)};
static const MrKind *const kinds[] = {&kind, NULL};
static const MrProtocol protocol = {.name = "lamp",
                                    .look = look,
                                    .end_look = close_session,
                                    .open = open_session,
                                    .close = close_session,
                                    .change = change};
static const MrProtocol *const protocols[] = {&protocol, NULL};
/* The table ends early, as that of an older plugin does. */
static const MrOperandOps ops = {.struct_size = offsetof(MrOperandOps, product),
                                 .kinds = kinds,
                                 .desire = desire,
                                 .protocols = protocols,
                                 .product = "beyond the end"};

_public_
const MrPlugin mr_plugin = {MR_PLUGIN_HEADER, .name = "lamp", .operand = &ops};
