/* The files that the launcher reads in a node's directory: `launch`, `workspace`, `liveness`, and
 * PEM. */

#include <string.h>

#include "launch/identify.h"
#include "launch/jks.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void require(bool truth) {
        if (!truth)
                abort();
}

static char *text_of(const uint8_t *data, size_t size) {
        char *text = calloc(1, size + 1);

        require(text);
        return size > 0 ? memcpy(text, data, size) : text;
}

static void check_pairs(const Words *pairs) {
        require(pairs->n % 2 == 0);
        for (size_t i = 0; i < pairs->n; i++)
                require(*pairs->items[i] && !strpbrk(pairs->items[i], i % 2 ? "\n" : " \n"));
}

static void try_workspace(const uint8_t *data, size_t size) {
        _cleanup_(text_free) char *text = text_of(data, size);
        _cleanup_(workspace_done) Workspace workspace = {};
        _cleanup_(failure_done) Failure failure = {};

        if (workspace_parse(text, size, &workspace, &failure) < 0)
                return require(failure.code == LAUNCH_BAD_FILE);
        check_pairs(&workspace.links);
        check_pairs(&workspace.stores);
        check_pairs(&workspace.variables);
        for (size_t i = 1; i < workspace.variables.n; i += 2) {
                const char *name = workspace.variables.items[i];
                require(!strchr(name, '=') && strncmp(name, "LD_", 3) != 0 &&
                        strcmp(name, "JAVA_TOOL_OPTIONS") != 0);
        }
}

static void try_launch(const uint8_t *data, size_t size) {
        _cleanup_(launch_done) Launch launch = {};
        _cleanup_(failure_done) Failure failure = {};

        if (launch_parse(text_of(data, size), size, "launch", &launch, &failure) < 0)
                return require(failure.code == LAUNCH_BAD_FILE);
        require(launch.java[0] == '/' && launch.libs[0] == '/' && launch.main_class);
}

static void try_liveness(const uint8_t *data, size_t size) {
        _cleanup_(text_free) char *text = text_of(data, size);
        Liveness probe = liveness_parse(text);

        require(probe.delay_sec >= 0 && probe.timeout_sec > 0 && probe.period_sec > 0 &&
                probe.threshold > 0);
}

static void try_identity(const uint8_t *data, size_t size) {
        _cleanup_(text_free) char *text = text_of(data, size),
                                  *report = identity_describe(text, text);

        require(!report || (strlen(report) < 200 && !strpbrk(report, "\\\n")));
}

static void try_pem(const uint8_t *data, size_t size) {
        _cleanup_(text_free) char *text = text_of(data, size), *store = NULL;
        size_t n = 0;
        FILE *memory = open_memstream(&store, &n);

        require(memory);
        bool is_valid = jks_write(text, memory);
        require(fclose(memory) == 0 && is_valid == (n > 0));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
        try_pem(data, size);
        try_identity(data, size);
        try_liveness(data, size);
        try_workspace(data, size);
        try_launch(data, size);
        return 0;
}
