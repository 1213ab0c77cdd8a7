/* millrace-fetch: see fetch.h. */

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "install.h"
#include "sdk/str.h"

static int fail(const MrError *err) {
        _cleanup_free_ char *text = mr_error_text(err);

        fprintf(stderr, "%s\n", text);
        return EXIT_FAILURE;
}

static int artifacts_main(const char *id) {
        _cleanup_error_ MrError err = {};
        int r = mr_streq(id, HOST_ARTIFACTS_PRUNE)
                        ? fetch_prune(HOST_REQUESTS_DIRECTORY, HOST_DIST_DIRECTORY, &err)
                        : fetch_artifacts(id, HOST_REQUESTS_DIRECTORY, HOST_DIST_DIRECTORY, &err);

        return r < 0 ? fail(&err) : EXIT_SUCCESS;
}

/* millctl passes the members of the request in order, and "" for NULL. */
static int install_main(char **words) {
        _cleanup_error_ MrError err = {};
        InstallRequest request = {words[0], words[1], words[2], *words[3] ? words[3] : NULL,
                                  *words[4] ? words[4] : NULL};

        return install_run(&request, &err) < 0 ? fail(&err) : EXIT_SUCCESS;
}

int main(int argc, char **argv) {
        _cleanup_(host_config_freep) HostConfig *config = NULL;
        _cleanup_error_ MrError err = {};
        _cleanup_fetch_ Fetch fetch = {};
        const char *config_path = HOST_CONFIG_PATH, *base = HOST_DIST_DIRECTORY;

        (void) umask(0022);
        setvbuf(stdout, NULL, _IOLBF, 0);
        if (argc == 7 && mr_streq(argv[1], "--install"))
                return install_main(argv + 2);
        /* For packaging/container/assemble. */
        if (argc == 5 && mr_streq(argv[1], "--classes"))
                return fetch_class_list(argv[2], argv[3], argv[4], &err) < 0 ? fail(&err)
                                                                             : EXIT_SUCCESS;
        /* The second form is for preparing a distribution somewhere else, without root. */
        if (argc == 4) {
                config_path = argv[2];
                base = argv[3];
        } else if (argc != 2 || argv[1][0] == '-') {
                fputs("usage: millrace-fetch SOFTWARE-VERSION [CONFIGURATION DIRECTORY]\n", stderr);
                return 2;
        }

        if (argc == 2 && mr_matches(argv[1], "^" HOST_ARTIFACTS_PREFIX "(" HOST_ARTIFACTS_ID
                                             "|" HOST_ARTIFACTS_PRUNE ")$"))
                return artifacts_main(argv[1] + strlen(HOST_ARTIFACTS_PREFIX));
        if (host_config_read(config_path, &config, &err) < 0)
                return fail(&err);
        const HostDistribution *distribution = host_config_distribution_by_id(config, argv[1]);
        if (!distribution) {
                if (host_config_check_list(config, "distributions", &err) >= 0)
                        (void) mr_fail(&err, MR_INVALID, NULL,
                                       "%s is not listed; add it to distributions in %s", argv[1],
                                       config_path);
                return fail(&err);
        }
        fetch_init(&fetch, config, distribution, base);
        return fetch_run(&fetch, &err) < 0 ? fail(&err) : EXIT_SUCCESS;
}
