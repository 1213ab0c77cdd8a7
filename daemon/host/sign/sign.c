#include "sign.h"

#include <inttypes.h>

#include "crypto/pem.h"

static MrTree *answer_of(const char *state, const MrError *err) {
        _cleanup_free_ char *text = mr_error_text(err);
        MrTree *answer = mr_tree_new_map();

        mr_tree_set_string(answer, "state", state);
        mr_tree_set_string(answer, "message", text);
        return answer;
}

MrTree *sign_failure(const MrError *err) {
        return answer_of("unreachable", err);
}

/* A cookie with a wrong MAC came from another command, so the request is submitted again. */
static void variables_add(const char *root, const HostSignRequest *request, MrTree *variables) {
        _cleanup_free_ char *duration = mr_strf("%" PRId64, request->duration_sec);
        _cleanup_buf_ MrBuf cookie = {};
        bool polls = sign_cookie_open(root, request, &cookie);

        mr_tree_set_string(variables, "CERTMONGER_OPERATION", polls ? "POLL" : "SUBMIT");
        mr_tree_set_string(variables, "CERTMONGER_CA_COOKIE", polls ? cookie.data : NULL);
        mr_tree_set_string(variables, "CERTMONGER_CA_NICKNAME", request->issuer->name);
        mr_tree_set_string(variables, "CERTMONGER_CA_PROFILE", request->issuer->profile);
        mr_tree_set_string(variables, "CERTMONGER_LOCAL_CA_DIR", "/var/lib/certmonger/local");
        mr_tree_set_string(variables, "MILLRACE_NAMESPACE", request->ns);
        mr_tree_set_string(variables, "MILLRACE_DURATION_SEC",
                           request->duration_sec > 0 ? duration : NULL);
}

static MrTree *submit(const char *root, const HostSignRequest *request, const MrTree *variables,
                      const EVP_PKEY *key) {
        _cleanup_buf_ MrBuf output = {}, cookie = {}, sealed = {};
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        int status = sign_command_run(request->issuer, variables, &output, &err);
        if (status < 0)
                return sign_failure(&err);
        _cleanup_(mr_tree_freep) MrTree *answer =
                sign_outcome(request->issuer, status, &output, key, &cookie);
        if (cookie.size > 0 && sign_cookie_seal(root, request, cookie.data, &sealed, &err) < 0)
                return sign_failure(&err);
        mr_tree_set_string(answer, "cookie", sealed.data);
        return TAKE(answer);
}

MrTree *sign_run(const char *root, const HostConfig *config, const char *text) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        _cleanup_(mr_tree_freep) MrTree *variables = mr_tree_new_map();
        _cleanup_(EVP_PKEY_freep) EVP_PKEY *key = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        HostSignRequest request;

        if (host_sign_request_read(config, text, arena, &request, &err) < 0)
                return sign_failure(&err);
        if (sign_csr_read(&request, variables, &key, &err) < 0)
                return answer_of("denied", &err);
        variables_add(root, &request, variables);
        return submit(root, &request, variables, key);
}
