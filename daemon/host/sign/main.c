/* millrace-sign reads a request of the method Sign from its standard input, and prints the answer.
 */

#include <stdio.h>
#include <sys/socket.h>

#include "sdk/fd.h"
#include "sign.h"

static MrTree *answer_input(void) {
        _cleanup_(host_config_freep) HostConfig *config = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_buf_ MrBuf text = {};
        char chunk[4096];
        ssize_t n;

        while (text.size <= HOST_SIGN_REQUEST_MAX &&
               (n = read(STDIN_FILENO, chunk, sizeof(chunk))) > 0)
                mr_buf_append(&text, chunk, (size_t) n);
        if (host_config_read(HOST_CONFIG_PATH, &config, &err) < 0)
                return sign_failure(&err);
        return sign_run("", config, mr_buf_text(&text));
}

int main(int argc, char **argv _unused_) {
        if (argc > 1) {
                (void) fputs("millrace-sign takes no arguments; see millrace-hostd(8).\n", stderr);
                return 2;
        }
        _cleanup_(mr_tree_freep) MrTree *answer = answer_input();
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(answer, 0, &text);
        int r = fd_write_all(STDOUT_FILENO, text.data, text.size);
        /* systemd keeps the socket open until every process of the unit has ended. */
        (void) shutdown(STDOUT_FILENO, SHUT_WR);
        return r < 0 ? EXIT_FAILURE : EXIT_SUCCESS;
}
