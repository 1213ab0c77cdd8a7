#pragma once

/* Loading plugins: shared objects with one data symbol that is checked before any of their code
 * runs. */

#include "model/registry.h"

typedef struct Plugins {
        const MrPlugin **items; /* never unloaded */
        size_t n, allocated;
        MrArena *arena;
} Plugins;

/* Called for each refused plugin. The program continues without it. */
typedef void (*PluginRefused)(void *userdata, const char *path, const MrError *err);

/* Loads every *.so of a directory, sorted by name. A file must belong to root or to `owner`, which
 * is for the build tree; pass 0 for installed plugins. No plugin code runs before its header is
 * checked. */
int plugins_load(const char *directory, unsigned owner, PluginRefused refused, void *userdata,
                 Plugins *ret, MrError *err) _must_check_;
/* Returns the plugin directory. In order of preference: $MILLRACE_PLUGINS unless the program is
 * setuid, the build tree of the running program, or the installed directory. The caller frees
 * it. */
char *plugins_directory(unsigned *ret_owner);
void plugins_done(Plugins *plugins);
/* Registers all operands. */
int plugins_register(const Plugins *plugins, Registry *registry, MrError *err) _must_check_;
const MrPlugin *plugins_find_platform(const Plugins *plugins, const char *name);
/* The same, but the error lists the choices. */
int plugins_need_platform(const Plugins *plugins, const char *name, const MrPlugin **ret,
                          MrError *err) _must_check_;
