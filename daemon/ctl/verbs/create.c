/* millctl create secret, as in kubectl. Values come only from files, because every user of a host
 * can read the arguments of a program. */

#include <dirent.h>
#include <errno.h>
#include <string.h>
#include <sys/stat.h>

#include "crypto/certificate.h"
#include "ctl/ctl-api.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

/* The limit of Kubernetes for a Secret. */
#define VALUE_MAX ((size_t) 1024 * 1024)

/* Unlike read_file_capped(), it takes a pipe, so that a password need not touch a disk. */
static int value_read(const char *path, MrBuf *out, MrError *err) {
        FILE *file = mr_streq(path, "-") ? stdin : fopen(path, "re");

        if (!file)
                return mr_fail_errno(err, errno, NULL, "cannot open %s", path);
        for (int c; out->size <= VALUE_MAX && (c = getc(file)) != EOF;)
                mr_buf_putc(out, (char) c);
        int r = ferror(file) ? mr_fail_errno(err, errno, NULL, "cannot read %s", path) : 0;
        if (file != stdin)
                (void) fclose(file);
        if (r >= 0 && out->size > VALUE_MAX)
                return mr_fail(err, MR_INVALID, NULL,
                               "%s is larger than the 1 MiB that a Secret holds", path);
        /* A failed command in a pipe must not wipe a password. */
        if (r >= 0 && out->size == 0)
                return mr_fail(err, MR_INVALID, NULL,
                               "%s is empty; check the program that wrote it",
                               mr_streq(path, "-") ? "standard input" : path);
        return r;
}

static void value_set(MrTree *data, const char *key, const MrBuf *value) {
        _cleanup_(mr_buf_wipe) MrBuf encoded = {};

        mr_base64(value->data, value->size, &encoded);
        mr_tree_set_string(data, key, mr_buf_text(&encoded));
}

static int file_add(MrTree *data, const char *key, const char *path, MrError *err) {
        _cleanup_(mr_buf_wipe) MrBuf value = {};

        if (mr_tree_get(data, key))
                return mr_fail(err, MR_INVALID, NULL,
                               "two files have the key %s; name another with --from-file=KEY=%s",
                               key, path);
        int r = value_read(path, &value, err);
        if (r >= 0)
                value_set(data, key, &value);
        return r;
}

static int directory_add(MrTree *data, const char *path, DIR *take_directory, MrError *err) {
        size_t n_before = mr_tree_size(data);
        struct stat st;
        int r = 0;

        for (const struct dirent *entry; r >= 0 && (entry = readdir(take_directory));) {
                _cleanup_free_ char *file = mr_strf("%s/%s", path, entry->d_name);
                if (lstat(file, &st) == 0 && S_ISREG(st.st_mode))
                        r = file_add(data, entry->d_name, file, err);
        }
        (void) closedir(take_directory);
        if (r >= 0 && mr_tree_size(data) == n_before)
                return mr_fail(err, MR_INVALID, NULL,
                               "%s has no regular file; name each link with its own --from-file",
                               path);
        return r;
}

/* "[KEY=]FILE" or "DIRECTORY" */
static int source_add(MrTree *data, const char *source, MrError *err) {
        const char *sign = strchr(source, '='), *slash = strrchr(source, '/');

        if (sign) {
                _cleanup_free_ char *key = mr_strndup(source, (size_t) (sign - source));
                return file_add(data, key, sign + 1, err);
        }
        if (mr_streq(source, "-"))
                return mr_fail(err, MR_INVALID, NULL,
                               "standard input needs a key; write --from-file=KEY=-");
        DIR *directory = opendir(source);
        return directory ? directory_add(data, source, directory, err)
                         : file_add(data, slash ? slash + 1 : source, source, err);
}

static int pair_add(MrTree *secret, const Options *options, MrError *err) {
        _cleanup_(mr_buf_wipe) MrBuf certificate = {}, key = {};

        int r = value_read(options->cert, &certificate, err);
        if (r >= 0)
                r = value_read(options->key, &key, err);
        if (r < 0)
                return r;
        if (certificate_matches_key(mr_buf_text(&certificate), mr_buf_text(&key), NULL) <= 0)
                return mr_fail(err, MR_INVALID, NULL,
                               "%s is not the key of the first certificate in %s; both must be "
                               "PEM, and the key must have no passphrase",
                               options->key, options->cert);
        mr_tree_set_string(secret, "type", "kubernetes.io/tls");
        value_set(mr_tree_need_map(secret, "data"), "tls.crt", &certificate);
        value_set(mr_tree_need_map(secret, "data"), "tls.key", &key);
        return 0;
}

static int label_add(MrTree *metadata, const char *label, MrError *err) {
        _cleanup_free_ char *key = mr_strndup(label, strcspn(label, "="));

        if (!mr_matches(label, "[^=,]+=[^=,]*"))
                return mr_fail(err, MR_INVALID, NULL,
                               "\"%s\" is not one label; write --label KEY=VALUE for each", label);
        mr_tree_set_string(mr_tree_need_map(metadata, "labels"), key, label + strlen(key) + 1);
        return 0;
}

static int secret_fill(const Options *options, MrTree *secret, MrError *err) {
        MrTree *metadata = mr_tree_need_map(secret, "metadata");

        mr_tree_set_string(secret, "apiVersion", "v1");
        mr_tree_set_string(secret, "kind", "Secret");
        mr_tree_set_string(metadata, "name", options->arguments[2]);
        mr_tree_set_string(metadata, "namespace", options->ns);
        int r = options->cert ? pair_add(secret, options, err) : 0;
        for (size_t i = 0; r >= 0 && i < options->line.n_options; i++) {
                const GivenOption *given = &options->line.options[i];
                if (mr_streq(given->option->name, "from-file"))
                        r = source_add(mr_tree_need_map(secret, "data"), given->value, err);
                else if (mr_streq(given->option->name, "label"))
                        r = label_add(metadata, given->value, err);
        }
        return r;
}

/* An update is a merge, so that a renewal loses no other key, label or annotation. */
static int secret_send(Ctl *ctl, const MrResource *resource, MrTree *secret,
                       const char **ret_result, MrError *err) {
        _cleanup_free_ char *all = api_target(resource->kind, api_namespace(ctl), NULL),
                            *one = api_target(resource->kind, api_namespace(ctl), resource->name);
        _cleanup_(mr_tree_freep) MrTree *before = NULL;
        _cleanup_reply_ ApiReply reply = {};

        bool exists = api_get(ctl, one, &before, NULL) >= 0;
        if (exists && !ctl->options.update)
                return mr_fail(err, MR_CONFLICT, NULL,
                               "the secret %s exists; to give it these values, add --update",
                               resource->name);
        if (exists)
                mr_tree_remove(secret, "type");
        *ret_result = exists ? "configured" : "created";
        int r = exists ? api_call(ctl, "PATCH", one, "application/merge-patch+json", secret, &reply,
                                  err)
                       : api_call(ctl, "POST", all, "application/json", secret, &reply, err);
        api_print_warnings(ctl, &reply);
        return r;
}

static int secret_create(Ctl *ctl, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *secret = mr_tree_new_map();
        _cleanup_(document_freep) Document *document = NULL;
        _cleanup_(mr_buf_wipe) MrBuf text = {};
        const char *result = "is valid (dry run)";
        const Registry *registry = NULL;

        int r = ctl_registry(ctl, &registry, err);
        if (r >= 0)
                r = secret_fill(&ctl->options, secret, err);
        if (r >= 0)
                r = document_read(registry, mr_tree_copy(secret), NULL, &document, err);
        if (mr_streq(ctl->options.output, "json"))
                mr_json_write(secret, MR_JSON_PRETTY, &text);
        else
                mr_yaml_write(secret, &text);
        if (r >= 0 && !ctl->options.dry_run)
                r = secret_send(ctl, &document->resource, secret, &result, err);
        if (r >= 0 && ctl->options.output)
                ctl_print(ctl, &text);
        else if (r >= 0)
                fprintf(ctl->out, "secret/%s %s\n", document->resource.name, result);
        return r;
}

int verb_create(Ctl *ctl) {
        const Options *options = &ctl->options;
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (options->n_arguments != 3 || !mr_streq(options->arguments[0], "secret") ||
            !mr_matches(options->arguments[1], "generic|tls"))
                return ctl_misused(ctl, "use create secret generic NAME or create secret tls NAME; "
                                        "for other kinds, use 'millctl apply -f FILE'");
        if (options->from_literal)
                return ctl_misused(ctl, "other users can read arguments; give the value on "
                                        "standard input, with --from-file=KEY=-");
        if (mr_streq(options->arguments[1], "tls")
                    ? !options->cert || !options->key
                    : !options->from_file || options->cert || options->key)
                return ctl_misused(ctl, "a generic secret takes --from-file=[KEY=]FILE, and a tls "
                                        "secret takes --cert=FILE and --key=FILE");
        if (!mr_matches(options->output ?: "yaml", "yaml|json"))
                return ctl_misused(ctl, "-o takes yaml or json");
        return secret_create(ctl, &err) < 0 ? ctl_fail(ctl, &err) : CTL_OK;
}
