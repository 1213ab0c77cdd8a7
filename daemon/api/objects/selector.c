/* An expression that is not understood is refused, because ignoring it would select too much. */

#include <errno.h>

#include "api/formats/formats.h"
#include "api/objects/objects.h"
#include "sdk/str.h"

void selector_done(Selector *selector) {
        mr_tree_free(selector->labels);
        mr_tree_free(selector->fields);
        mr_tree_free(selector->namespaces);
        *selector = (Selector){};
}

/* Selecting by other fields would let the role view test guesses of masked values. */
static bool are_selectable(const MrKind *kind, const MrTree *terms) {
        for (size_t i = 0; i < mr_tree_size(terms); i++) {
                const char *key = mr_tree_get_string(mr_tree_at(terms, i), "key");
                bool is_known = mr_streq(key, "metadata.name") ||
                                mr_streq(key, "metadata.namespace") ||
                                (mr_streq(kind->name, "Secret") && mr_streq(key, "type")) ||
                                (kind == &api_event_kind &&
                                 (mr_streq(key, "type") || mr_streq(key, "reason") ||
                                  mr_starts_with(key, "involvedObject.")));
                if (!is_known || !mr_tree_get(mr_tree_at(terms, i), "values"))
                        return false;
        }
        return true;
}

int selector_read(Call *call, Selector *ret) {
        const char *labels = http_request_parameter(call->request, "labelSelector");
        const char *fields = http_request_parameter(call->request, "fieldSelector");

        if (!mr_is_empty(labels) && selector_terms_read(labels, &ret->labels) < 0) {
                call_fail(call, 400,
                          "the labelSelector \"%s\" is not understood; use terms such as a=b, "
                          "a!=b, a in (b,c) or !a",
                          labels);
                return -EINVAL;
        }
        if (!mr_is_empty(fields) && (selector_terms_read(fields, &ret->fields) < 0 ||
                                     !are_selectable(call->kind, ret->fields))) {
                call_fail(call, 400,
                          "the fieldSelector \"%s\" is not understood; use = or != with "
                          "metadata.name or metadata.namespace",
                          fields);
                return -EINVAL;
        }
        if (call->ns) {
                ret->namespaces = mr_tree_new_list();
                mr_tree_append(ret->namespaces, mr_tree_new_string(call->ns));
        } else if (call->caller.namespaces && !call->kind->is_global) {
                ret->namespaces = mr_tree_copy(call->caller.namespaces);
        }
        return 0;
}

static bool has_namespace(const Selector *selector, const char *ns) {
        return !selector->namespaces || (ns && mr_tree_has_string(selector->namespaces, ns));
}

bool selector_matches(const Selector *selector, const MrTree *object) {
        const MrTree *labels = mr_tree_get(mr_tree_get(object, "metadata"), "labels");

        MR_TREE_EACH (term, selector->labels)
                if (!selector_term_holds(
                            term, mr_tree_get_string(labels, mr_tree_get_string(term, "key"))))
                        return false;
        MR_TREE_EACH (term, selector->fields) {
                const char *value = mr_tree_find_string(object, mr_tree_get_string(term, "key"));
                if (!selector_term_holds(term, value ? value : ""))
                        return false;
        }
        return has_namespace(selector, api_metadata(object, "namespace"));
}

bool selector_has_names(const Selector *selector, const char *ns, const char *name) {
        MR_TREE_EACH (term, selector->fields) {
                const char *key = mr_tree_get_string(term, "key");
                if (mr_starts_with(key, "metadata.") &&
                    !selector_term_holds(term, mr_streq(key, "metadata.name") ? name : ns))
                        return false;
        }
        return has_namespace(selector, ns);
}
