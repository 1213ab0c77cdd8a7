/* Text around ssh: a login, the address and key of a Host, and what another host writes to stderr.
 */

#include <stdint.h>
#include <stdlib.h>

#include "ctl/verbs/host/login.h"
#include "rhel-baremetal/transport/ssh-text.c"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void require(bool truth) {
        if (!truth)
                abort();
}

static bool is_word(const char *text) {
        return *text && *text != '-' && !strpbrk(text, " \t\r\n'\"$%@\\");
}

static bool is_taken(const char *address, const char *key) {
        LinkTarget target = {.name = "h2", .address = address, .host_key = key};

        return ssh_target_check(&target, NULL) >= 0;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
        _cleanup_free_ char *text = mr_strndup((const char *) data, size);
        _cleanup_(login_done) Login login = {};
        _cleanup_error_ MrError err = {};

        if (login_parse(text, &login, NULL) >= 0)
                require(is_word(login.user) && is_word(login.host));
        if (is_taken(text, "ssh-ed25519 AAAA"))
                require(is_word(text));
        if (is_taken("h2", text))
                require(is_word(strchr(text, ' ') + 1));
        require(ssh_explain(text, false, &(LinkTarget){.name = "h2", .address = "h2"}, &err) < 0);
        require(!strpbrk(err.message, "\r\n\033"));
        return 0;
}
