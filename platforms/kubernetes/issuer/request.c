#include "request.h"

#include <inttypes.h>
#include <string.h>

#include "kubernetes/lower/lower.h"

#define GROUP "cert-manager.io"

const ApiKind certificate_request_kind = {
        .kind = "CertificateRequest",
        .group = "/apis/" GROUP "/v1",
        .plural = "certificaterequests",
};

/* cert-manager names the requests of a Certificate NAME-NUMBER, as we name nodes. The suffix keeps
 * them apart. */
static char *name_of(const char *secret) {
        _cleanup_free_ char *name = mr_strf("%s-" MANAGER, secret);
        char digest[MR_DIGEST_MAX];

        if (mr_is_object_name(name))
                return TAKE(name);
        mr_digest(secret, strlen(secret), digest);
        return mr_strf("%.32s-" MANAGER, digest);
}

static void set_metadata(MrTree *metadata, const MrSignRequest *request) {
        _cleanup_free_ char *name = name_of(request->secret),
                            *resource = mr_resource_key(request->owner_kind, request->ns,
                                                        request->owner_name);

        mr_tree_set_string(metadata, "name", name);
        mr_tree_set_string(metadata, "namespace", request->ns);
        mr_tree_set_string(mr_tree_need_map(metadata, "labels"), MANAGED_BY, MANAGER);
        mr_tree_set_string(mr_tree_need_map(metadata, "annotations"), RESOURCE_ANNOTATION,
                           resource);
}

/* cert-manager refuses a CSR whose extended usages differ from these, even in their order. */
static void set_usages(MrTree *usages, bool is_server) {
        mr_tree_append(usages, mr_tree_new_string("digital signature"));
        mr_tree_append(usages, mr_tree_new_string("key encipherment"));
        if (is_server)
                mr_tree_append(usages, mr_tree_new_string("server auth"));
        mr_tree_append(usages, mr_tree_new_string("client auth"));
}

/* Some releases of the CRD add these defaults, and the object must read back as it was written. */
static void set_issuer(MrTree *issuer, const MrSignRequest *request) {
        mr_tree_set_string(issuer, "name", request->issuer);
        mr_tree_set_string(issuer, "kind", request->issuer_kind ? request->issuer_kind : "Issuer");
        mr_tree_set_string(issuer, "group", request->issuer_group ? request->issuer_group : GROUP);
}

MrTree *certificate_request_new(const MrSignRequest *request) {
        MrTree *body = mr_tree_new_map(), *spec = mr_tree_need_map(body, "spec");
        _cleanup_free_ char *duration = mr_strf("%" PRId64 "s", request->duration_sec);
        _cleanup_buf_ MrBuf csr = {};

        mr_tree_set_string(body, "apiVersion", api_version(&certificate_request_kind));
        mr_tree_set_string(body, "kind", certificate_request_kind.kind);
        set_metadata(mr_tree_need_map(body, "metadata"), request);
        mr_base64(request->csr, strlen(request->csr), &csr);
        mr_tree_set_string(spec, "request", mr_buf_text(&csr));
        mr_tree_set_string(spec, "duration", duration);
        set_usages(mr_tree_need_list(spec, "usages"), request->is_server);
        set_issuer(mr_tree_need_map(spec, "issuerRef"), request);
        return body;
}

bool certificate_request_is_ours(const MrTree *found) {
        return mr_streq(
                mr_tree_get_string(mr_tree_find(found, "metadata.labels", false), MANAGED_BY),
                MANAGER);
}

static bool is_same_at(const MrTree *a, const MrTree *b, const char *path) {
        return mr_tree_equal(mr_tree_find(a, path, false), mr_tree_find(b, path, false));
}

bool certificate_request_is_same(const MrTree *found, const MrTree *wanted) {
        return is_same_at(found, wanted, "spec.request") &&
               is_same_at(found, wanted, "spec.issuerRef");
}

static const MrTree *condition_of(const MrTree *found, const char *type) {
        return mr_tree_element(mr_tree_find(found, "status.conditions", false), "type", type);
}

static bool holds(const MrTree *condition) {
        return mr_streq(mr_tree_get_string(condition, "status"), "True");
}

static MrSignState quote(MrSignState state, const char *lead, const MrTree *condition, MrBuf *out) {
        const char *message = mr_tree_get_string(condition, "message");

        if (!message || !*message)
                message = mr_tree_get_string(condition, "reason");
        mr_buf_printf(out, "%s: %s", lead, message ? message : "no reason was given");
        return state;
}

static MrSignState read_certificate(const MrTree *found, MrBuf *out) {
        const char *text = mr_tree_get_string(mr_tree_get(found, "status"), "certificate");

        if (text && mr_unbase64(text, strlen(text), out) >= 0 && out->size > 0)
                return MR_SIGN_ISSUED;
        mr_buf_clear(out);
        mr_buf_puts(out, "is ready, but has no certificate; see the issuer's log");
        return MR_SIGN_DENIED;
}

MrSignState certificate_request_state(const MrTree *found, MrBuf *out) {
        const MrTree *ready = condition_of(found, "Ready"), *denied = condition_of(found, "Denied"),
                     *invalid = condition_of(found, "InvalidRequest");
        const char *reason = mr_tree_get_string(ready, "reason");

        /* Only this condition has the approver's own words. */
        if (holds(denied))
                return quote(MR_SIGN_DENIED, "was denied", denied, out);
        if (holds(invalid))
                return quote(MR_SIGN_DENIED, "is invalid", invalid, out);
        if (holds(ready))
                return read_certificate(found, out);
        if (mr_streq(reason, "Failed") || mr_streq(reason, "Denied"))
                return quote(MR_SIGN_DENIED, "has failed", ready, out);
        if (!holds(condition_of(found, "Approved")))
                mr_buf_puts(out, "is not approved yet; check that cert-manager runs, and that an "
                                 "approver covers this issuer");
        else if (ready)
                return quote(MR_SIGN_PENDING, "is pending", ready, out);
        else
                mr_buf_puts(out, "is approved, but no issuer has answered; check that the "
                                 "controller for the kind and group of issuerRef runs");
        return MR_SIGN_PENDING;
}
