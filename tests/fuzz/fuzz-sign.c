/* What millrace-sign reads: a call, its request, and the output of a command. An input that begins
 * with a request is also the output for that request's key. */

#include <stdint.h>
#include <string.h>

#include "crypto/pem.h"
#include "host/sign/sign.h"
#include "sdk/str.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void require(bool truth) {
        if (!truth)
                abort();
}

static void read_output(const HostIssuer *issuer, int status, const MrBuf *output, EVP_PKEY *key) {
        _cleanup_buf_ MrBuf cookie = {};
        _cleanup_(mr_tree_freep) MrTree *answer =
                sign_outcome(issuer, status, output, key, &cookie);
        const char *state = mr_tree_get_string(answer, "state"),
                   *message = mr_tree_get_string(answer, "message") ?: "",
                   *pem = mr_tree_get_string(answer, "certificate");

        require(strlen(message) < 600);
        for (const char *c = message; *c; c++)
                require(*c >= ' ' && *c <= '~');
        require(mr_streq(state, "pending") == (cookie.size > 0));
        require(mr_streq(state, "issued") == (pem != NULL));
        require(!pem || (status == 0 && mr_starts_with(pem, "-----BEGIN CERTIFICATE-----\n")));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
        static const char yaml[] =
                "issuers: [{name: corp, command: [/a], profile: p, principal: a/$CN}]";
        _cleanup_(host_config_freep) HostConfig *config = NULL;
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        _cleanup_(mr_tree_freep) MrTree *variables = mr_tree_new_map();
        _cleanup_(EVP_PKEY_freep) EVP_PKEY *key = NULL;
        _cleanup_buf_ MrBuf text = {};
        HostSignRequest request;

        if (size > 0)
                mr_buf_append(&text, data, size);
        require(host_config_parse(yaml, strlen(yaml), "", &config, NULL) >= 0);
        if (host_sign_request_read(config, mr_buf_text(&text), arena, &request, NULL) < 0)
                request = (HostSignRequest){.csr = mr_buf_text(&text),
                                            .issuer = config->issuers.items};
        if (sign_csr_read(&request, variables, &key, NULL) >= 0)
                require(!strpbrk(mr_tree_get_string(variables, "CERTMONGER_REQ_PRINCIPAL") + 2,
                                 "/@\\\n"));
        else
                key = EVP_PKEY_new();
        for (int status = 0; status <= 6; status++)
                read_output(request.issuer, status, &text, key);
        return 0;
}
