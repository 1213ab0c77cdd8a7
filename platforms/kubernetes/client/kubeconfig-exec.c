/* Decodes the `exec` section of a kubeconfig user, as kubectl does. */

#include <string.h>

#include "alloc.h"
#include "kubeconfig.h"
#include "str.h"

#define GROUP "client.authentication.k8s.io"
/* This variable passes the request to the plugin. */
#define INFO_VARIABLE "KUBERNETES_EXEC_INFO"
/* The limit for arguments and for variables. */
#define LIST_MAX 256

static void list_free(char **list) {
        for (size_t i = 0; list && list[i]; i++) {
                explicit_bzero(list[i], strlen(list[i]));
                free(list[i]);
        }
        free(list);
}

KubeExec *kubeconfig_exec_free(KubeExec *exec) {
        if (!exec)
                return NULL;
        free(exec->where);
        free(exec->api_version);
        free(exec->command);
        list_free(exec->arguments);
        list_free(exec->environment);
        free(exec->hint);
        free(exec);
        return NULL;
}

static int read_version(const MrTree *tree, KubeExec *exec, MrError *err) {
        const char *version = mr_tree_get_string(tree, "apiVersion");

        if (!mr_streq(version, GROUP "/v1") && !mr_streq(version, GROUP "/v1beta1"))
                return mr_fail(err, MR_INVALID, "apiVersion",
                               "this must be " GROUP "/v1 or " GROUP "/v1beta1");
        exec->api_version = mr_strdup(version);
        return 0;
}

/* A name without a slash is found by PATH. */
static int read_command(const MrTree *tree, const char *directory, KubeExec *exec, MrError *err) {
        const char *command = mr_tree_get_string(tree, "command");

        if (mr_is_empty(command))
                return mr_fail(err, MR_INVALID, "command", "this must name a program");
        exec->command = *command == '/' || !strchr(command, '/')
                                ? mr_strdup(command)
                                : mr_strf("%s/%s", directory, command);
        return 0;
}

static int read_arguments(const MrTree *tree, KubeExec *exec, MrError *err) {
        const MrTree *args = mr_tree_get(tree, "args");
        size_t n = mr_tree_size(args);

        if (n > LIST_MAX)
                return mr_fail(err, MR_INVALID, "args", "these are more than %d", LIST_MAX);
        exec->arguments = mr_new(char *, n + 2);
        exec->arguments[0] = mr_strdup(exec->command);
        for (size_t i = 0; i < n; i++) {
                const char *text = mr_tree_string(mr_tree_at(args, i));
                if (!text)
                        return mr_fail(err, MR_INVALID, "args", "each of these must be a string");
                exec->arguments[i + 1] = mr_strdup(text);
        }
        return 0;
}

/* Leaves one slot for INFO_VARIABLE. */
static int read_environment(const MrTree *tree, KubeExec *exec, MrError *err) {
        const MrTree *env = mr_tree_get(tree, "env");
        size_t n = mr_tree_size(env);

        if (n > LIST_MAX)
                return mr_fail(err, MR_INVALID, "env", "these are more than %d", LIST_MAX);
        exec->environment = mr_new(char *, n + 2);
        for (size_t i = 0; i < n; i++) {
                const char *name = mr_tree_get_string(mr_tree_at(env, i), "name"),
                           *value = mr_tree_get_string(mr_tree_at(env, i), "value");
                if (mr_is_empty(name) || strchr(name, '=') || !value)
                        return mr_fail(err, MR_INVALID, "env",
                                       "each of these must have a name and a value, both strings");
                exec->environment[i] = mr_strf("%s=%s", name, value);
        }
        return 0;
}

static int check_mode(const MrTree *tree, MrError *err) {
        static const char *const modes[] = {"Never", "IfAvailable"};
        const char *mode = mr_tree_get_string(tree, "interactiveMode");

        if (!mode || mr_streq(mode, modes[0]) || mr_streq(mode, modes[1]))
                return 0;
        return mr_fail(err, MR_INVALID, "interactiveMode",
                       "this must be Never or IfAvailable: a daemon cannot prompt for input");
}

/* The cluster's extension for exec plugins, or NULL. */
static const MrTree *extension_of(const MrTree *cluster) {
        const MrTree *extensions = mr_tree_get(cluster, "extensions");

        MR_TREE_EACH (entry, extensions)
                if (mr_streq(mr_tree_get_string(entry, "name"), GROUP "/exec"))
                        return mr_tree_get(entry, "extension");
        return NULL;
}

static int describe_cluster(MrTree *spec, const MrTree *cluster, const KubeConfig *config,
                            MrError *err) {
        MrTree *info = mr_tree_need_map(spec, "cluster");
        const MrTree *extension = extension_of(cluster);
        _cleanup_(mr_buf_wipe) MrBuf pem = {};
        _cleanup_buf_ MrBuf text = {};

        mr_tree_set_string(info, "server", config->server);
        if (extension)
                mr_tree_set(info, "config", mr_tree_copy(extension));
        if (config->authority_data)
                mr_buf_puts(&pem, config->authority_data);
        else if (config->authority) {
                int r = kubeconfig_read_file(config->authority, &pem, err);
                if (r < 0)
                        return mr_error_within(err, r, "provideClusterInfo");
        }
        mr_base64(mr_buf_text(&pem), pem.size, &text);
        if (pem.size > 0)
                mr_tree_set_string(info, "certificate-authority-data", mr_buf_text(&text));
        return 0;
}

static int set_info(const MrTree *tree, const MrTree *cluster, const KubeConfig *config,
                    KubeExec *exec, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *info = mr_tree_new_map();
        MrTree *spec = mr_tree_need_map(info, "spec");
        _cleanup_buf_ MrBuf text = {};
        size_t n = 0;

        mr_tree_set_string(info, "apiVersion", exec->api_version);
        mr_tree_set_string(info, "kind", "ExecCredential");
        mr_tree_set_bool(spec, "interactive", false);
        if (mr_tree_get_bool(tree, "provideClusterInfo", false)) {
                int r = describe_cluster(spec, cluster, config, err);
                if (r < 0)
                        return r;
        }
        mr_json_write(info, 0, &text);
        while (exec->environment[n])
                n++;
        exec->environment[n] = mr_strf(INFO_VARIABLE "=%s", mr_buf_text(&text));
        return 0;
}

int kubeconfig_exec_decode(const MrTree *tree, const MrTree *cluster, const char *directory,
                           const KubeConfig *config, KubeExec **ret, MrError *err) {
        KubeExec *exec = mr_new(KubeExec, 1);

        int r = read_version(tree, exec, err);
        if (r >= 0)
                r = read_command(tree, directory, exec, err);
        if (r >= 0)
                r = read_arguments(tree, exec, err);
        if (r >= 0)
                r = read_environment(tree, exec, err);
        if (r >= 0)
                r = check_mode(tree, err);
        if (r >= 0)
                r = set_info(tree, cluster, config, exec, err);
        exec->hint = mr_strdup(mr_tree_get_string(tree, "installHint"));
        if (r < 0)
                kubeconfig_exec_free(exec);
        else
                *ret = exec;
        return r < 0 ? mr_error_within(err, r, "exec") : 0;
}
