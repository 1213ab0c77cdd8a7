/* Dynamic settings as manifests. */

#include "settings.h"

#include <string.h>

#include "str.h"

/* The view of protocol P is called P. Its "configs" map holds ID → {key: value} for each node that
 * answered. "overrides" holds the dynamically set subset. The ID "" is the cluster-wide default,
 * which appears only there. Other scopes have their own maps: "loggers" for "logger/ID", "quotas"
 * for "quota/", "features" for "feature/", "voters" for "voter/", "registrations" for
 * "registration/". */
static const MrTree *read_back(const MrFacts *facts, const MrSetting *setting) {
        const char *slash = strchr(setting->scope, '/'), *id = slash ? slash + 1 : "";
        const MrTree *view = mr_facts_view(facts, setting->protocol),
                     *configs = mr_tree_get(view, "configs");

        if (slash && !mr_starts_with(setting->scope, "broker/")) {
                _cleanup_free_ char *map =
                        mr_strf("%.*ss", (int) (slash - setting->scope), setting->scope);
                return mr_tree_get(mr_tree_get(view, map), id);
        }

        /* Resetting to the file's value needs an existing override. */
        if (!setting->value || !*id)
                return configs ? mr_tree_get(mr_tree_get(view, "overrides"), id) : NULL;
        return mr_tree_get(configs, id);
}

/* A null key has no value yet. An unlisted key normally cannot be set. */
static bool can_be_set(const MrTree *known, const MrSetting *setting) {
        return known && (setting->may_be_unlisted || mr_tree_get(known, setting->key));
}

char *settings_name(const MrSetting *setting) {
        return mr_strf("%s/%s", setting->scope, setting->key);
}

/* The view's "accepted" map has what was altered a moment ago, by name. */
static bool is_accepted(const MrFacts *facts, const MrSetting *setting, const char *name) {
        const MrTree *accepted = mr_tree_get(mr_facts_view(facts, setting->protocol), "accepted");

        return mr_tree_get(accepted, name) &&
               mr_streq(mr_tree_get_string(accepted, name), setting->value);
}

static MrTree *describe(const MrSetting *setting, const char *value) {
        MrTree *body = mr_tree_new_map();

        mr_tree_set_string(body, "protocol", setting->protocol);
        mr_tree_set_string(body, "scope", setting->scope);
        mr_tree_set_string(body, "key", setting->key);
        mr_tree_set_string(body, "value", value);
        return body;
}

static MrManifest manifest_of(const Loading *loading, const MrSetting *setting) {
        _cleanup_free_ char *name = settings_name(setting);

        return (MrManifest){
                .carrier = MR_CARRIER_SETTINGS,
                .kind = "Setting",
                .ns = loading->ns,
                .name = mr_arena_strdup(loading->arena, name),
                .rank = RANK_SETTING,
                .keep = true,
        };
}

/* The setting is written only while the node uses the file's old content. */
static void lower_file(const Loading *loading, const MrSetting *setting, MrManifests *wanted,
                       MrManifests *found) {
        MrManifest manifest = manifest_of(loading, setting);

        if (!loaded_is_late(loading, setting->file))
                return;
        manifest.body = describe(setting, setting->value);
        mr_tree_set_string(manifest.body, "file", setting->file);
        mr_tree_set_string(manifest.body, "reissue",
                           mr_arena_strf(loading->arena, "%s must be reloaded", setting->file));
        mr_manifests_add(found, manifest);
        manifest.body = describe(setting, setting->value);
        mr_tree_set_string(manifest.body, "file", setting->file);
        mr_manifests_add(wanted, manifest);
}

static void lower_value(const Loading *loading, const MrSetting *setting, MrManifests *wanted,
                        MrManifests *found) {
        MrManifest manifest = manifest_of(loading, setting);
        const MrTree *known = read_back(loading->facts, setting);
        const char *value = mr_tree_get_string(known, setting->key);

        if (!can_be_set(known, setting) || (!setting->value && !value))
                return;
        manifest.body = describe(setting, value);
        mr_manifests_add(found, manifest);
        manifest.body = describe(setting, setting->value);
        if (is_accepted(loading->facts, setting, manifest.name))
                manifest.pending = "it was accepted, but is not in effect on all nodes yet";
        mr_manifests_add(wanted, manifest);
}

void settings_lower(const Loading *loading, MrManifests *wanted, MrManifests *found) {
        for (size_t i = 0; i < mr_parts_size(loading->parts); i++) {
                const MrPart *part = mr_parts_at(loading->parts, i);
                if (part->kind == MR_PART_SETTING && part->setting.file)
                        lower_file(loading, &part->setting, wanted, found);
                else if (part->kind == MR_PART_SETTING)
                        lower_value(loading, &part->setting, wanted, found);
        }
}

MrSetting settings_setting(const MrManifest *manifest) {
        return (MrSetting){
                .protocol = mr_tree_get_string(manifest->body, "protocol"),
                .scope = mr_tree_get_string(manifest->body, "scope"),
                .key = mr_tree_get_string(manifest->body, "key"),
                .value = mr_tree_get_string(manifest->body, "value"),
                .file = mr_tree_get_string(manifest->body, "file"),
        };
}

char *settings_failure(const MrError *err, size_t i) {
        const char *place = err && err->path ? err->path : "", *reason = err ? err->message : NULL;

        if (!mr_starts_with(place, "steps["))
                return NULL;
        for (place += strlen("steps["); reason; place++) {
                size_t n = strcspn(place, ",]"), size = strcspn(reason, "\n");
                _cleanup_free_ char *digits = mr_strndup(place, n);
                int64_t number;
                if (mr_parse_int(digits, &number) == 0 && number == (int64_t) i)
                        return mr_strndup(reason, size);
                reason = reason[size] ? reason + size + 1 : NULL;
                place += n;
                if (*place != ',')
                        break;
        }
        return NULL;
}
