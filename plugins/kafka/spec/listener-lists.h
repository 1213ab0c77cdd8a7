#pragma once

/* Reads the options in which Kafka lists its listeners, with Kafka's defaults. */

#include "inherited.h"
#include "operand.h"

#define OPTION_BOUND "listeners"
#define OPTION_ADVERTISED "advertised.listeners"
#define OPTION_PROTOCOLS "listener.security.protocol.map"
#define OPTION_OF_BROKERS "inter.broker.listener.name"
#define OPTION_OF_CONTROLLERS "controller.listener.names"
#define OPTION_CONTROL_PLANE "control.plane.listener.name"

typedef struct OldListener {
        const char *name; /* in upper case; NULL: there is none */
        const char *host; /* without brackets; may be empty */
        int64_t port;
} OldListener;

/* The trimmed items of a list with commas, which may be NULL. */
MrStrings inherited_split(MrArena *arena, const char *list);
/* Kafka ignores the case of names and protocols, and blanks around them. */
const char *inherited_normal(MrArena *arena, const char *text);
/* The value of OPTION_BOUND, or its default. */
const char *inherited_bound(const MrPairs *options);
/* The items of an option, in upper case. */
MrStrings inherited_words(MrArena *arena, const MrPairs *options, const char *key);
/* "NAME://HOST:PORT" */
OldListener inherited_parse(MrArena *arena, const char *text);
/* The port of the listener `name` in a value of OPTION_BOUND, which may be NULL. 0: it has none. */
int64_t inherited_port(MrArena *arena, const char *list, const char *name);
/* The names of the listeners that these options open. */
MrStrings inherited_names(MrArena *arena, const MrPairs *options);
const char *inherited_protocol(MrArena *arena, const MrPairs *options, const char *name);
const char *inherited_between_brokers(MrArena *arena, const MrPairs *options);
bool inherited_is_of_controllers(MrArena *arena, const MrPairs *options, const char *name);
/* None if the node was added later, or if `name` is NULL. */
OldListener inherited_advertised(MrArena *arena, const InheritedNode *entry, const MrPairs *options,
                                 const char *name);
/* `list` may be NULL. */
const char *list_append(MrArena *arena, const char *list, const char *item);
