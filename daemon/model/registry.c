/* The kinds of all operands, and those that are the core's own. */

#include "registry.h"

#include <string.h>
#include <strings.h>

#include "core-kinds.h"
#include "sdk/binding.h"
#include "str.h"
#include "verdict.h"

struct Registry {
        const MrOperandOps **operands;
        size_t n_operands, allocated_operands;
        const MrKind **kinds; /* NULL at the end */
        size_t n_kinds, allocated_kinds;
};

Registry *registry_free(Registry *registry) {
        if (!registry)
                return NULL;
        free(registry->operands);
        free(registry->kinds);
        free(registry);
        return NULL;
}

size_t registry_operands(const Registry *registry) {
        return registry->n_operands;
}

const MrOperandOps *registry_operand_at(const Registry *registry, size_t i) {
        return i < registry->n_operands ? registry->operands[i] : NULL;
}

const MrKind *const *registry_kinds(const Registry *registry) {
        return registry->kinds;
}

static bool has_name(const MrKind *kind, const char *name) {
        if (strcasecmp(kind->name, name) == 0 || strcasecmp(kind->plural, name) == 0)
                return true;
        for (size_t i = 0; kind->short_names && kind->short_names[i]; i++)
                if (strcasecmp(kind->short_names[i], name) == 0)
                        return true;
        return false;
}

const MrKind *registry_find(const Registry *registry, const char *name) {
        for (size_t i = 0; i < registry->n_kinds; i++)
                if (has_name(registry->kinds[i], name))
                        return registry->kinds[i];
        return NULL;
}

static int by_name(const void *a, const void *b) {
        const MrKind *const *x = a, *const *y = b;
        return strcmp((*x)->name, (*y)->name);
}

static void add_kind(Registry *registry, const MrKind *kind) {
        MR_GROW(registry->kinds, registry->n_kinds + 1, registry->allocated_kinds);
        registry->kinds[registry->n_kinds++] = kind;
        qsort(registry->kinds, registry->n_kinds, sizeof(*registry->kinds), by_name);
        registry->kinds[registry->n_kinds] = NULL;
}

Registry *registry_new(void) {
        Registry *registry = mr_new(Registry, 1);

        for (size_t i = 0; core_kinds[i]; i++)
                add_kind(registry, core_kinds[i]);
        return registry;
}

static bool is_section_taken(const Registry *registry, const MrSection *section) {
        for (size_t i = 0; i < registry->n_operands; i++) {
                const MrSection *other = registry->operands[i]->section;
                if (other && mr_streq(other->kind, section->kind) &&
                    mr_streq(other->field, section->field))
                        return true;
        }
        return false;
}

const MrProtocol *registry_protocol(const Registry *registry, const char *name) {
        for (size_t i = 0; registry && i < registry->n_operands; i++)
                for (const MrProtocol *const *at = registry->operands[i]->protocols; at && *at;
                     at++)
                        if (mr_streq((*at)->name, name))
                                return *at;
        return NULL;
}

const MrTenantOps *registry_standalone(const Registry *registry) {
        for (size_t i = 0; i < registry->n_operands; i++) {
                const MrTenantOps *ops = registry->operands[i]->tenants;
                if (ops && ops->standalone_kind)
                        return ops;
        }
        return NULL;
}

const MrKind **registry_watched_kinds(const Registry *registry, bool is_standalone) {
        const MrKind **kinds = mr_new(const MrKind *, registry->n_kinds + 1);
        const MrTenantOps *served = registry_standalone(registry);

        for (size_t i = 0, n = 0; i < registry->n_kinds; i++) {
                const MrKind *kind = registry->kinds[i];
                bool is_served = served && mr_streq(kind->about_kind, served->standalone_kind) &&
                                 !mr_kind_is_binding(kind);
                if (!kind->is_machine && (!is_standalone || kind->is_data || is_served))
                        kinds[n++] = kind;
        }
        return kinds;
}

/* Without its operand, everything that a section has made would count as unwanted. */
int registry_check_sections(const Registry *registry, const Document *document, MrError *err) {
        const MrKind *kind = document->resource.kind;

        for (const MrField *field = kind->spec; field && field->name; field++) {
                const MrTree *tree =
                        field->flags & MR_SECTION
                                ? mr_tree_get(mr_tree_get(document->tree, "spec"), field->name)
                                : NULL;
                if (tree && mr_tree_type(tree) != MR_TREE_NULL &&
                    !is_section_taken(registry, &(MrSection){kind->name, field->name}))
                        return mr_fail(err, MR_INVALID, field->name,
                                       "needs a plugin that is not loaded; install or rebuild it, "
                                       "and restart millraced");
        }
        return 0;
}

int registry_add(Registry *registry, const MrPlugin *plugin, MrError *err) {
        const MrOperandOps *ops = plugin->operand;

        for (size_t i = 0; ops->kinds && ops->kinds[i]; i++)
                if (registry_find(registry, ops->kinds[i]->name))
                        return mr_fail(err, MR_INVALID, plugin->name,
                                       "another plugin owns the kind %s already",
                                       ops->kinds[i]->name);
        for (const MrProtocol *const *at = ops->protocols; at && *at; at++)
                if (registry_protocol(registry, (*at)->name))
                        return mr_fail(err, MR_INVALID, plugin->name,
                                       "another plugin owns the protocol %s already", (*at)->name);
        if (ops->section && is_section_taken(registry, ops->section))
                return mr_fail(err, MR_INVALID, plugin->name,
                               "another plugin owns spec.%s of %s already", ops->section->field,
                               ops->section->kind);
        for (size_t i = 0; ops->kinds && ops->kinds[i]; i++)
                add_kind(registry, ops->kinds[i]);
        MR_GROW(registry->operands, registry->n_operands, registry->allocated_operands);
        registry->operands[registry->n_operands++] = ops;
        return 0;
}

static const MrSection *section_of(const Registry *registry, const MrKind *kind,
                                   const MrField *field) {
        for (size_t i = 0; i < registry->n_operands; i++) {
                const MrSection *section = registry->operands[i]->section;
                if (section && mr_streq(section->kind, kind->name) &&
                    mr_streq(section->field, field->name))
                        return section;
        }
        return NULL;
}

static size_t count_rows(const MrField *fields) {
        size_t n = 0;

        while (fields && fields[n].type != MR_TYPE_NONE)
                n++;
        return n;
}

static const MrField *whole_status(const MrKind *kind, MrArena *arena) {
        size_t n_common = count_rows(core_status_fields), n_own = count_rows(kind->status);
        MrField *rows = mr_arena_new_array(arena, MrField, n_common + n_own + 2);

        memcpy(rows, core_status_fields, n_common * sizeof(*rows));
        if (n_own > 0)
                memcpy(rows + n_common, kind->status, n_own * sizeof(*rows));
        if (mr_kind_has_verdict(kind))
                rows[n_common + n_own] = core_verdict_field;
        return rows;
}

MrKind registry_whole(const Registry *registry, const MrKind *kind, MrArena *arena) {
        size_t n = count_rows(kind->spec);
        MrField *rows = mr_arena_new_array(arena, MrField, n + 1);

        for (size_t i = 0; i < n; i++) {
                const MrSection *section =
                        kind->is_data ? NULL : section_of(registry, kind, &kind->spec[i]);
                rows[i] = kind->spec[i];
                if (section) {
                        rows[i].fields = section->fields;
                        rows[i].flags |= MR_ONLY_MAP;
                }
        }
        MrKind whole = *kind;
        whole.spec = rows;
        whole.status = kind->is_data ? NULL : whole_status(kind, arena);
        return whole;
}

typedef struct Walk {
        const MrKind *kind;
        FieldFound found;
        void *userdata;
        MrBuf path;
} Walk;

static void walk(Walk *at, const MrField *fields, unsigned inherited) {
        size_t before = at->path.size;

        for (const MrField *field = fields; field && field->type != MR_TYPE_NONE; field++) {
                unsigned flags = field->flags | inherited;
                mr_tree_path_key(&at->path, field->name);
                at->found(at->userdata, at->kind, mr_buf_text(&at->path), field, flags);
                if (field->type == MR_TYPE_LIST)
                        mr_buf_puts(&at->path, "[]");
                walk(at, field->fields, flags & MR_INHERITED);
                at->path.size = before;
                at->path.data[before] = '\0';
        }
}

void registry_walk(const Registry *registry, const MrKind *kind, FieldFound found, void *userdata) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        MrKind whole = registry_whole(registry, kind, arena);
        Walk at = {.kind = kind, .found = found, .userdata = userdata};

        mr_buf_puts(&at.path, kind->is_data ? "" : "spec");
        walk(&at, whole.spec, 0);
        mr_buf_clear(&at.path);
        mr_buf_puts(&at.path, "status");
        walk(&at, whole.status, 0);
        mr_buf_done(&at.path);
}
