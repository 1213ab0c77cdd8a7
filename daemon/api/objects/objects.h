#pragma once

/* What the handlers of objects share: selecting, presenting, patching and watching. */

#include "api/private.h"

/* Which objects a list or a watch has. NULL members select all. */
typedef struct Selector {
        MrTree *labels, *fields; /* see selector_terms_read() */
        MrTree *namespaces;      /* the path's, or else those of the caller */
} Selector;

void selector_done(Selector *selector);
/* On failure, sends the response and returns a negative errno. */
int selector_read(Call *call, Selector *ret);
/* Checks only the namespaces, and the fields metadata.name and metadata.namespace. */
bool selector_has_names(const Selector *selector, const char *ns, const char *name);
bool selector_matches(const Selector *selector, const MrTree *object);

/* How a client gets the objects of one kind. */
typedef struct Presenter {
        const Api *api;
        const MrKind *kind;
        char *api_version;
        bool is_masked, is_table;
        bool has_whole_rows; /* a row has its whole object, and not only the metadata */
} Presenter;

Presenter presenter_of(Call *call);
void presenter_done(Presenter *presenter);
/* Returns the object, or a Table with one row. */
MrTree *presenter_show(const Presenter *presenter, MrTree *take_object);

/* These answer with objects of `call->kind`. */
void call_answer_object(Call *call, unsigned status, MrTree *take_object);
/* Answers with the selected values of a list or map. */
void call_answer_list(Call *call, MrTree *take_objects, int64_t version);

/* The next four send the response if they fail, and return a negative errno. */
int call_get_stored(Call *call, StoreResource *ret);
/* Applies the request's JSON patch or merge patch. */
int call_patch(Call *call, MrTree **object);
int call_patch_secret(Call *call, MrTree **secret);
/* The object's kind, namespace and name must match the path. */
int call_check_object(Call *call, MrTree *object);
/* Clients cannot read CA keys. So a Secret that is written without any gets the stored ones. */
void call_keep_hidden(const Call *call, MrTree *object);
/* These validate and store an object, and send the response. */
void call_create(Call *call, const MrTree *object);
void call_update(Call *call, const MrTree *object);
void call_handle_scale(Call *call);

/* Returns a map NAMESPACE/NAME → Secret. `ns` and `name` may be NULL. */
int api_read_secrets(const Api *api, const char *ns, const char *name, MrTree **ret, MrError *err);
/* Lists the Events after `*version`, and advances it. `is_limited` omits those of hosts. */
MrTree *api_read_events(const Api *api, bool is_limited, int64_t *version);

/* Kinds that are computed, and not stored. */
extern const MrKind api_event_kind, api_namespace_kind, api_definition_kind;

void api_handle_events(Call *call);
void api_handle_namespaces(Call *call);
