/* Reads the platform's section of millraced.yaml and the environment. live.c reads the connection
 * settings. */

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "alloc.h"
#include "field.h"
#include "internal/observed.h"
#include "internal/oldest.h"
#include "kubernetes/lease/lease.h"
#include "kubernetes/lower/lower.h"
#include "variables.h"

typedef struct Settings {
        const MrTree *images;
        const char *launcher_image, *builder_image, *fetch_image, *domain;
        const char *kubeconfig, *context, *selector, *chosen_by;
        int has_policies, has_budgets, has_aliases;
        const char *pull_policy;
        MrStrings pull_secrets, namespaces;
        LeaseSection *lease;
} Settings;

static const MrField fields[] = {
        MR_TREE("images", Settings, images, .flags = MR_ONLY_MAP,
                .doc = "A map from software to a map from version to the image of both."),
        MR_STRING("launcher_image", Settings, launcher_image,
                  .doc = "The image that brings the launcher into each pod."),
        MR_STRING("builder_image", Settings, builder_image,
                  .doc = "The image of a build's pod, with Buildah."),
        MR_STRING("fetch_image", Settings, fetch_image,
                  .doc = "The image in which a build downloads, with curl and Maven."),
        MR_STRING("domain", Settings, domain, .pattern = "^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$",
                  .form = "the name of a domain",
                  .doc = "The domain of the cluster, in which its services have names."),
        MR_BOOL("network_policies", Settings, has_policies, .fallback = "true",
                .doc = "Whether NetworkPolicies are created."),
        MR_BOOL("disruption_budgets", Settings, has_budgets, .fallback = "true",
                .doc = "Whether PodDisruptionBudgets are created."),
        MR_BOOL("aliases", Settings, has_aliases,
                .doc = "Whether the nodes of a new cluster get addresses that outlast a restart."),
        MR_STRING("image_pull_policy", Settings, pull_policy, .pattern = PULL_POLICY,
                  .form = PULL_POLICY_FORM, .doc = "When images are pulled."),
        MR_STRINGS("image_pull_secrets", Settings, pull_secrets,
                   .doc = "Image pull secrets for pods whose template names none."),
        MR_STRING("kubeconfig", Settings, kubeconfig,
                  .doc = "A kubeconfig file; without one, a pod uses its service account."),
        MR_STRING("context", Settings, context, .doc = "The context of that file."),
        MR_STRINGS("namespaces", Settings, namespaces,
                   .doc = "The only namespaces that are managed."),
        MR_STRING("namespace_selector", Settings, chosen_by,
                  .doc = "Labels of the namespaces that are managed, KEY=VALUE."),
        MR_OBJECT("lease", Settings, lease, LeaseSection, lease_fields,
                  .doc = "Only the replica that holds this Lease does anything."),
        MR_STRING("selector", Settings, selector,
                  .doc = "Labels of the custom resources that are managed, KEY=VALUE."),
        {},
};

static int check_images(const MrTree *images, MrError *err) {
        for (size_t i = 0; i < mr_tree_size(images); i++) {
                const MrTree *versions = mr_tree_at(images, i);
                bool is_good = mr_tree_type(versions) == MR_TREE_MAP;
                for (size_t k = 0; k < mr_tree_size(versions); k++)
                        if (mr_is_empty(mr_tree_string(mr_tree_at(versions, k))))
                                is_good = false;
                if (!is_good)
                        return mr_fail(err, MR_INVALID, "images",
                                       "%s must be a map from versions to names of images, such as "
                                       "\"4.3.1\": registry.example.com/%s:4.3.1",
                                       mr_tree_key(images, i), mr_tree_key(images, i));
        }
        return 0;
}

static void set_switches(const Settings *settings, MrTree *host) {
        if (!settings->has_policies)
                mr_tree_set_bool(host, KUBE_KEY(network_policies), false);
        if (!settings->has_budgets)
                mr_tree_set_bool(host, KUBE_KEY(disruption_budgets), false);
        if (settings->has_aliases != MR_UNSET)
                mr_tree_set_bool(host, KUBE_KEY(aliases), settings->has_aliases);
        mr_tree_set_string(host, KUBE_KEY(image_pull_policy), settings->pull_policy);
        for (size_t i = 0; i < settings->pull_secrets.n; i++)
                mr_tree_append(mr_tree_need_list(host, KUBE_KEY(image_pull_secrets)),
                               mr_tree_new_string(settings->pull_secrets.items[i]));
}

static int read_config(const MrTree *config, MrTree *ret_host, MrError *err) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        Settings settings = {.has_policies = true, .has_budgets = true, .has_aliases = MR_UNSET};

        int r = config ? mr_decode_strict(fields, config, arena, &settings, err) : 0;
        if (r >= 0)
                r = check_images(settings.images, err);
        if (r < 0)
                return mr_error_within(err, r, "platform_config");
        if (settings.images)
                mr_tree_set(ret_host, MR_ENVIRONMENT_KEY(images), mr_tree_copy(settings.images));
        mr_tree_set_string(ret_host, KUBE_KEY(launcher_image), settings.launcher_image);
        mr_tree_set_string(ret_host, KUBE_KEY(builder_image), settings.builder_image);
        mr_tree_set_string(ret_host, KUBE_KEY(fetch_image), settings.fetch_image);
        mr_tree_set_string(ret_host, MR_ENVIRONMENT_KEY(domain), settings.domain);
        set_switches(&settings, ret_host);
        mr_tree_need_map(ret_host, MR_ENVIRONMENT_KEY(services));
        return 0;
}

/* "*": all. */
static MrTree *namespaces_of(const char *text) {
        _cleanup_(mr_tree_freep) MrTree *list = variable_names(text);

        for (size_t i = 0; i < mr_tree_size(list); i++)
                if (mr_streq(mr_tree_string(mr_tree_at(list, i)), "*"))
                        return NULL;
        return TAKE(list);
}

static int read_selector(const char *path, const char *text, MrTree **ret, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *selector = mr_tree_new_map();
        _cleanup_free_ char *copy = mr_strdup(text);
        char *memory = NULL;

        for (char *pair = strtok_r(copy, ", ", &memory); pair;
             pair = strtok_r(NULL, ", ", &memory)) {
                char *value = strchr(pair, '=');
                if (!value || value == pair)
                        return mr_fail(err, MR_INVALID, path,
                                       "\"%s\" is not a list of labels; write KEY=VALUE, with "
                                       "commas between several",
                                       text);
                *value++ = '\0';
                mr_tree_set_string(selector, pair, *value == '=' ? value + 1 : value);
        }
        *ret = mr_tree_size(selector) > 0 ? TAKE(selector) : NULL;
        return 0;
}

int kubernetes_scope(const MrTree *config, MrTree **ret_namespaces, MrTree **ret_selector,
                     MrError *err) {
        const MrTree *listed = mr_tree_get(config, "namespaces");
        const char *names = getenv(MR_NAMESPACES_VARIABLE), *labels = getenv(MR_SELECTOR_VARIABLE);
        _cleanup_(mr_tree_freep) MrTree *namespaces = NULL, *selector = NULL;

        if (mr_is_empty(labels))
                labels = mr_tree_get_string(config, "selector");
        int r = labels ? read_selector("platform_config.selector", labels, &selector, err) : 0;
        if (r < 0)
                return r;
        if (mr_is_empty(names))
                namespaces = listed ? mr_tree_copy(listed) : NULL;
        else
                namespaces = namespaces_of(names);
        *ret_namespaces = mr_tree_size(namespaces) > 0 ? TAKE(namespaces) : NULL;
        *ret_selector = TAKE(selector);
        return 0;
}

int kubernetes_chosen_by(const MrTree *config, MrTree **ret, MrError *err) {
        const char *labels = mr_tree_get_string(config, "namespace_selector");

        return labels ? read_selector("platform_config.namespace_selector", labels, ret, err) : 0;
}

/* Only a tag such as 0.8.0 or v0.8.0-1 tells the release. */
void kubernetes_check_launcher(MrTree *host) {
        const char *image = mr_tree_get_string(host, KUBE_KEY(launcher_image)) ?: "";
        _cleanup_free_ char *name = mr_strndup(image, strcspn(image, "@"));
        const char *colon = strrchr(name, ':');

        mr_tree_remove(host, OUTDATED_KEY);
        if (!colon || !mr_matches(colon, ":v?[0-9]+\\.[0-9]+\\.[0-9]+[^/]*") ||
            !release_is_too_old(colon + strspn(colon, ":v")))
                return;
        _cleanup_free_ char *why = mr_strf(
                "no pod is changed, because the launcher's image %s is older than " OLDEST_RELEASE
                "; name the daemon's own image in MILLRACE_LAUNCHER_IMAGE or launcher_image",
                image);
        mr_tree_set_string(host, OUTDATED_KEY, why);
}

int kubernetes_settings(const MrPlatformOps *ops _unused_, const MrTree *config, MrTree *ret_host,
                        MrError *err) {
        int r = read_config(config, ret_host, err);

        for (char **variable = environ; r >= 0 && *variable; variable++)
                r = variable_read(*variable, ret_host, err);
        kubernetes_check_launcher(ret_host);
        return r;
}
