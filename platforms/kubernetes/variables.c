/* Turns environment variables into host facts. */

#include "variables.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "alloc.h"
#include "kubernetes/lower/tracking.h"
#include "platform.h"
#include "str.h"

/* "VERSION=IMAGE" pairs, separated by whitespace. */
static int read_list(const char *name, const char *text, MrTree *versions, MrError *err) {
        for (text += strspn(text, " \t\r\n"); *text; text += strspn(text, " \t\r\n")) {
                size_t n = strcspn(text, " \t\r\n");
                _cleanup_free_ char *word = mr_strndup(text, n);
                char *sign = strchr(word, '=');
                if (!sign || sign == word || !sign[1])
                        return mr_fail(err, MR_INVALID, NULL,
                                       "%s: \"%s\" is not of the form VERSION=IMAGE", name, word);
                *sign = '\0';
                mr_tree_set_string(versions, word, sign + 1);
                text += n;
        }
        return 0;
}

/* "PREFIX_SOME_DB_IMAGES" → "some-db"; NULL: it is no such variable. */
static char *software_of(const char *variable, size_t n) {
        static const char prefix[] = MR_VARIABLE_PREFIX, suffix[] = MR_IMAGES_SUFFIX;
        _cleanup_free_ char *name = mr_strndup(variable, n);

        if (!mr_starts_with(name, prefix) || !mr_ends_with(name, suffix) ||
            n <= strlen(prefix) + strlen(suffix))
                return NULL;
        char *software = mr_strndup(name + strlen(prefix), n - strlen(prefix) - strlen(suffix));
        for (char *c = software; *c; c++)
                *c = *c == '_' ? '-' : *c >= 'A' && *c <= 'Z' ? (char) (*c - 'A' + 'a') : *c;
        return software;
}

/* The variable overrides the settings file per version. */
static int read_images(const char *name, const char *software, const char *text, MrTree *ret_host,
                       MrError *err) {
        if (!text[strspn(text, " \t\r\n")])
                return 0;
        MrTree *images = mr_tree_need_map(ret_host, MR_ENVIRONMENT_KEY(images));
        return read_list(name, text, mr_tree_need_map(images, software), err);
}

MrTree *variable_names(const char *text) {
        _cleanup_free_ char *copy = mr_strdup(text);
        MrTree *list = mr_tree_new_list();
        char *memory = NULL;

        for (char *name = strtok_r(copy, ", \t\n", &memory); name;
             name = strtok_r(NULL, ", \t\n", &memory))
                mr_tree_append(list, mr_tree_new_string(name));
        return list;
}

int variable_switch(const char *name, const char *text, MrError *err) {
        bool is_on = strcasecmp(text, "true") == 0;

        if (!is_on && strcasecmp(text, "false") != 0)
                return mr_fail(err, MR_INVALID, NULL, "%s: \"%s\" is neither true nor false", name,
                               text);
        return is_on;
}

static int read_switch(const char *name, const char *key, const char *text, MrTree *ret_host,
                       MrError *err) {
        int r = variable_switch(name, text, err);

        if (r >= 0)
                mr_tree_set_bool(ret_host, key, r > 0);
        return r < 0 ? r : 0;
}

static int read_policy(const char *name, const char *key, const char *text, MrTree *ret_host,
                       MrError *err) {
        static const char *const policies[] = {"Always", "IfNotPresent", "Never"};

        for (size_t i = 0; i < MR_ELEMENTS(policies); i++)
                if (strcasecmp(text, policies[i]) == 0) {
                        mr_tree_set_string(ret_host, key, policies[i]);
                        return 0;
                }
        return mr_fail(err, MR_INVALID, NULL, "%s: \"%s\" is not " PULL_POLICY_FORM, name, text);
}

static int read_names(const char *name _unused_, const char *key, const char *text,
                      MrTree *ret_host, MrError *err _unused_) {
        mr_tree_set(ret_host, key, variable_names(text));
        return 0;
}

static int read_text(const char *name _unused_, const char *key, const char *text, MrTree *ret_host,
                     MrError *err _unused_) {
        mr_tree_set_string(ret_host, key, text);
        return 0;
}

/* In a pod, proxy variables apply to the whole cluster. Elsewhere they apply only to the daemon. */
static int read_proxy(const char *name, const char *key, const char *text, MrTree *ret_host,
                      MrError *err _unused_) {
        if (getenv("KUBERNETES_SERVICE_HOST"))
                mr_tree_set_string(mr_tree_need_map(ret_host, key), name, text);
        return 0;
}

/* Kubernetes 1.32 lowers the request of a claim. 1.33 resizes running pods. 1.35 copies topology
 * labels from machines to pods. */
void variable_note_release(MrTree *host, const char *major, const char *minor) {
        long first = major ? strtol(major, NULL, 10) : 0,
             second = minor ? strtol(minor, NULL, 10) : 0;

        if (first <= 0)
                return;
        mr_tree_set_bool(host, KUBE_KEY(tells_labels), first > 1 || second >= 35);
        mr_tree_set_bool(host, KUBE_KEY(resizes), first > 1 || second >= 33);
        mr_tree_set_bool(host, KUBE_KEY(lowers_claims), first > 1 || second >= 32);
}

/* Parses the lines "major=1" and "minor=34". */
static int read_release(const char *name, const char *key _unused_, const char *text,
                        MrTree *ret_host, MrError *err) {
        const char *major = strstr(text, "major="), *minor = strstr(text, "minor=");

        if (!major || !minor)
                return mr_fail(err, MR_INVALID, NULL,
                               "%s: \"%s\" does not read major=1 and, on a line of its own, "
                               "minor=34",
                               name, text);
        variable_note_release(ret_host, major + strlen("major="), minor + strlen("minor="));
        return 0;
}

static int read_domain(const char *name, const char *key _unused_, const char *text,
                       MrTree *ret_host, MrError *err) {
        return read_text(name, MR_ENVIRONMENT_KEY(domain), text, ret_host, err);
}

#define MEMBER(name) offsetof(KubeEnvironment, name)

static const struct {
        const char *name;
        size_t member; /* of KubeEnvironment; 0 also if `read` needs no key */
        int (*read)(const char *name, const char *key, const char *text, MrTree *ret_host,
                    MrError *err);
} variables[] = {
        {"MILLRACE_LAUNCHER_IMAGE", MEMBER(launcher_image), read_text},
        {"MILLRACE_LAUNCHER_ARCH", MEMBER(launcher_arch), read_text},
        {MR_VARIABLE_PREFIX "DEFAULT_BUILDAH_IMAGE", MEMBER(builder_image), read_text},
        {MR_VARIABLE_PREFIX "DEFAULT_MAVEN_BUILDER", MEMBER(fetch_image), read_text},
        {MR_VARIABLE_PREFIX "NETWORK_POLICY_GENERATION", MEMBER(network_policies), read_switch},
        {MR_VARIABLE_PREFIX "OPERATOR_NAMESPACE", MEMBER(daemon_namespace), read_text},
        {MR_VARIABLE_PREFIX "POD_DISRUPTION_BUDGET_GENERATION", MEMBER(disruption_budgets),
         read_switch},
        {MR_VARIABLE_PREFIX "IMAGE_PULL_POLICY", MEMBER(image_pull_policy), read_policy},
        {MR_VARIABLE_PREFIX "IMAGE_PULL_SECRETS", MEMBER(image_pull_secrets), read_names},
        {MR_VARIABLE_PREFIX "LABELS_EXCLUSION_PATTERN", MEMBER(labels_exclusion), read_text},
        {MR_VARIABLE_PREFIX "KUBERNETES_VERSION", 0, read_release},
        {"KUBERNETES_SERVICE_DNS_DOMAIN", 0, read_domain},
        {"HTTP_PROXY", MEMBER(proxies), read_proxy},
        {"HTTPS_PROXY", MEMBER(proxies), read_proxy},
        {"NO_PROXY", MEMBER(proxies), read_proxy},
};

int variable_read(const char *variable, MrTree *ret_host, MrError *err) {
        const char *sign = strchr(variable, '=');
        size_t n = sign ? (size_t) (sign - variable) : 0;
        _cleanup_free_ char *name = mr_strndup(variable, n), *software = software_of(variable, n);

        if (!sign || !sign[1])
                return 0;
        for (size_t i = 0; i < MR_ELEMENTS(variables); i++)
                if (mr_streq(name, variables[i].name))
                        return variables[i].read(
                                name, mr_fact_key(kube_environment_fields, variables[i].member),
                                sign + 1, ret_host, err);
        return software ? read_images(name, software, sign + 1, ret_host, err) : 0;
}
