#include "survey.h"

#include <errno.h>
#include <string.h>

#include "mark.h"
#include "others.h"
#include "take-over.h"

#define TIMEOUT_SEC 30
#define PAGE 50

/* None of these may be left: it would start a second process on the data. */
static const ApiKind sets[] = {
        {.kind = MR_FOREIGN_SET_KIND,
         .group = MR_FOREIGN_SET_API "v1",
         .plural = MR_FOREIGN_SET_PLURAL},
        {.kind = MR_FOREIGN_SET_KIND,
         .group = MR_FOREIGN_SET_API "v1beta2",
         .plural = MR_FOREIGN_SET_PLURAL},
};

static const char *const marked[] = {
        SECRET_OBJECT,   "ConfigMap",           "ServiceAccount", "ClusterRoleBinding",
        "NetworkPolicy", "PodDisruptionBudget", "Ingress",        "Route",
        "TLSRoute",      "BuildConfig",         "Service",        "PersistentVolumeClaim",
};

#define REVIEWS "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews"
/* They share one event. */
#define PROBLEMS_MAX 4

struct Survey {
        MrPlatform *platform;
        const Followed *of;
        char *ns, *name;
        size_t stage;  /* counts through `sets`, then `marked` */
        bool is_tried; /* an object of this stage had its dry run */
        MrTree *page;
        size_t next;          /* in the page */
        MrTree *rights;       /* list of those still to ask for, as resourceAttributes */
        size_t n_of_adoption; /* so many of the first rights serve only an adoption */
        MrTree *result;
        Request *request;
        SurveyDone done;
        void *userdata;
};

static void go_on(Survey *survey);

static void add_problem(Survey *survey, const char *key, char *take_text) {
        MrTree *problems = mr_tree_need_list(survey->result, key);

        if (mr_tree_size(problems) < PROBLEMS_MAX && !mr_tree_has_string(problems, take_text))
                mr_tree_append(problems, mr_tree_new_string(take_text));
        free(take_text);
}

static void add_failure(Survey *survey, int r, const MrError *err) {
        add_problem(survey, "problems", mr_strdup(err->message ?: strerror(-r)));
}

static void send_request(Survey *survey, RequestArgs args) {
        args.timeout_sec = TIMEOUT_SEC;
        args.userdata = survey;
        survey->request = client_request(survey->platform->client, &args);
}

/* --- rights that no dry run on a foreign object shows */

static MrTree *need_right(Survey *survey, const char *verb, const ApiKind *kind) {
        MrTree *right = mr_tree_append(survey->rights, mr_tree_new_map());
        const char *version = api_version(kind);
        _cleanup_free_ char *group =
                mr_strndup(version, strchr(version, '/') ? strcspn(version, "/") : 0);

        mr_tree_set_string(right, "verb", verb);
        mr_tree_set_string(right, "group", group);
        mr_tree_set_string(right, "resource", kind->plural);
        mr_tree_set_string(right, "namespace", kind->is_global ? NULL : survey->ns);
        return right;
}

static void need_rights_of_kind(Survey *survey, const ApiKind *kind) {
        need_right(survey, "get", kind);
        need_right(survey, "create", kind);
        if (!mr_streq(kind->kind, MR_FOREIGN_BINDING))
                return;
        need_right(survey, "patch", kind);
        MrTree *right = need_right(survey, "bind", kind);
        mr_tree_set_string(right, "resource", "clusterroles");
        mr_tree_set_string(right, "name", MACHINE_READER_ROLE);
}

static void need_rights_of_nodes(Survey *survey) {
        static const char *const verbs[] = {"create", "patch", "delete"};

        for (size_t i = 0; i < MR_ELEMENTS(verbs); i++) {
                need_right(survey, verbs[i], api_kind_of_manifest("StatefulSet"));
                need_right(survey, verbs[i], api_kind_of_manifest("Pod"));
        }
        need_right(survey, "patch", &survey->of->api);
        mr_tree_set_string(need_right(survey, "patch", &survey->of->api), "subresource", "status");
}

static void need_rights_of_adoption(Survey *survey, const Inventory *inventory) {
        static const char *const verbs[] = {"list", "watch", "patch", "delete"};

        for (size_t i = 0; i < MR_ELEMENTS(verbs); i++) {
                need_right(survey, verbs[i], inventory_kind(inventory, MR_FOREIGN_SET_KIND));
                need_right(survey, verbs[i], inventory_kind(inventory, "Deployment"));
        }
        need_right(survey, "create", api_kind_of_manifest("EndpointSlice"));
        need_right(survey, "patch", api_kind_of_manifest("EndpointSlice"));
        need_right(survey, "delete", api_kind_of_manifest("EndpointSlice"));
        mr_tree_set_string(need_right(survey, "create", api_kind_of_manifest("Pod")), "subresource",
                           "eviction");
        survey->n_of_adoption = mr_tree_size(survey->rights);
}

static void ask_next_right(Survey *survey);

static char *advice_for(const MrTree *right) {
        const char *resource = mr_tree_get_string(right, "resource"),
                   *part = mr_tree_get_string(right, "subresource")
                                   ?: mr_tree_get_string(right, "name");

        if (mr_matches(resource, MR_FOREIGN_SET_PLURAL "|deployments"))
                return inventory_advice(resource);
        return mr_strf("give the daemon the right to %s %s%s%s", mr_tree_get_string(right, "verb"),
                       resource, part ? "/" : "", part ?: "");
}

static void on_reviewed(void *userdata, int r, const MrError *err, unsigned status _unused_,
                        MrTree *take_answer) {
        _cleanup_(mr_tree_freep) MrTree *answer = take_answer;
        Survey *survey = userdata;

        survey->request = NULL;
        if (r < 0)
                add_failure(survey, r, err);
        else if (!mr_tree_get_bool(mr_tree_get(answer, "status"), "allowed", false))
                add_problem(survey, survey->n_of_adoption > 0 ? "adoption_problems" : "problems",
                            advice_for(mr_tree_at(survey->rights, 0)));
        mr_tree_remove_at(survey->rights, 0);
        survey->n_of_adoption -= survey->n_of_adoption > 0;
        ask_next_right(survey);
}

static void ask_next_right(Survey *survey) {
        if (mr_tree_size(survey->rights) == 0)
                return survey->done(survey->userdata, TAKE(survey->result));
        _cleanup_(mr_tree_freep) MrTree *review = mr_tree_new_map();

        mr_tree_set(mr_tree_need_map(review, "spec"), "resourceAttributes",
                    mr_tree_copy(mr_tree_at(survey->rights, 0)));
        send_request(survey, (RequestArgs){.method = "POST",
                                           .path = REVIEWS,
                                           .content = review,
                                           .done = on_reviewed});
}

/* --- objects */

static bool lists_sets(const Survey *survey) {
        return survey->stage < MR_ELEMENTS(sets);
}

static const ApiKind *kind_of(const Survey *survey) {
        return lists_sets(survey) ? &sets[survey->stage]
                                  : api_kind_of_manifest(marked[survey->stage - MR_ELEMENTS(sets)]);
}

static void send_about(Survey *survey, const char *name, const char *query, RequestArgs args) {
        const MrPlatform *platform = survey->platform;
        _cleanup_free_ char *path = api_path(
                watches_served_kind(platform->watches, platform->n_watches, kind_of(survey)),
                survey->ns, name);
        _cleanup_free_ char *url = mr_strf("%s?%s", path, query);

        args.path = url;
        args.is_secret = mr_streq(kind_of(survey)->kind, "Secret");
        send_request(survey, args);
}

static void on_listed(void *userdata, int r, const MrError *err, unsigned status,
                      MrTree *take_answer) {
        Survey *survey = userdata;

        survey->request = NULL;
        mr_tree_free(survey->page);
        survey->page = take_answer;
        survey->next = 0;
        if (status == 403 && lists_sets(survey))
                add_problem(survey, "problems", inventory_advice(MR_FOREIGN_SET_PLURAL));
        else if (r < 0 && status != 404 && !(status == 403 && kind_of(survey)->is_optional))
                add_failure(survey, r, err);
        go_on(survey);
}

static void list(Survey *survey, const char *page) {
        _cleanup_free_ char *query =
                mr_strf("labelSelector=" MR_FOREIGN_CLUSTER_LABEL "%%3D%s&limit=%d&continue=%s",
                        survey->name, PAGE, page ?: "");

        send_about(survey, NULL, query, (RequestArgs){.method = "GET", .done = on_listed});
}

static void on_tried(void *userdata, int r, const MrError *err, unsigned status,
                     MrTree *take_answer) {
        Survey *survey = userdata;

        mr_tree_free(take_answer);
        survey->request = NULL;
        if (r < 0 && status != 404 && status != 409)
                add_failure(survey, r, err);
        go_on(survey);
}

/* A dry run also meets admission policies. */
static void try_mark(Survey *survey, const MrTree *object, const char *name, const char *owner) {
        Mark mark = mark_request(survey->platform->follow, kind_of(survey), object, owner);

        survey->is_tried = true;
        need_rights_of_kind(survey, kind_of(survey));
        /* The server ignores the query of a deletion that has a body. */
        if (mr_streq(mark.method, "DELETE"))
                mark.content = mr_tree_free(mark.content);
        send_about(survey, name, "dryRun=All",
                   (RequestArgs){.method = mark.method,
                                 .type = mark.type,
                                 .content = mark.content,
                                 .done = on_tried});
        mr_tree_free(mark.content);
}

/* Whether it is for this cluster or a tenant of it. Clusters of different kinds may have one name.
 */
static bool is_of_cluster(const Survey *survey, const MrTree *object) {
        const Followed *of =
                follow_find_kind(survey->platform->follow,
                                 mr_tree_get_string(mr_tree_find(object, "metadata.labels", false),
                                                    MR_FOREIGN_KIND_LABEL));

        return of && (of == survey->of || mr_streq(of->kind->about_kind, survey->of->kind->name));
}

static const char *served_by(const Survey *survey, const MrTree *object) {
        if (!mr_streq(foreign_tag(object, "labels", MR_FOREIGN_KIND_LABEL), survey->of->kind->name))
                return "tenant";
        if (mr_matches(kind_of(survey)->kind, "Secret|ConfigMap") &&
            mr_matches(foreign_name(object), MR_FOREIGN_SHARED_FILES))
                return "operator";
        bool is_companion =
                kind_of(survey)->rank != RANK_CLAIM &&
                mr_matches(foreign_tag(object, "labels", "app.kubernetes.io/name") ?: "",
                           MR_FOREIGN_COMPANIONS);

        return is_companion || kind_of(survey)->is_global ? "operator" : "cluster";
}

static void add_object(Survey *survey, const MrTree *object, const char *name) {
        MrTree *entry =
                mr_tree_append(mr_tree_need_list(survey->result, "objects"), mr_tree_new_map());

        mr_tree_set_string(entry, "kind", kind_of(survey)->manifest);
        mr_tree_set_string(entry, "name", name);
        mr_tree_set_string(survey->result, "work", mr_foreign_work(object));
        mr_tree_set_string(entry, "serves", served_by(survey, object));
        mr_tree_set_bool(entry, "last", others_watch(kind_of(survey)));
}

static void go_on(Survey *survey) {
        const MrTree *items = mr_tree_get(survey->page, "items");
        const char *page = mr_tree_get_string(mr_tree_get(survey->page, "metadata"), "continue");

        while (survey->next < mr_tree_size(items)) {
                MrTree *object = mr_tree_at(items, survey->next++);
                const char *name = mr_tree_get_string(mr_tree_get(object, "metadata"), "name");
                _cleanup_free_ char *owner = mark_owner(kind_of(survey), survey->ns, object);
                if (!owner || !is_of_cluster(survey, object))
                        continue;
                if (lists_sets(survey)) {
                        mr_tree_set_string(survey->result, "set", name);
                        continue;
                }
                add_object(survey, object, name);
                if (!survey->is_tried)
                        return try_mark(survey, object, name, owner);
        }
        if (!mr_is_empty(page))
                return list(survey, page);
        survey->is_tried = false;
        if (++survey->stage < MR_ELEMENTS(sets) + MR_ELEMENTS(marked))
                list(survey, NULL);
        else
                ask_next_right(survey);
}

Survey *survey_new(MrPlatform *platform, const Watched *cluster, const Inventory *inventory,
                   SurveyDone done, void *userdata) {
        Survey *survey = mr_new(Survey, 1);

        *survey = (Survey){.platform = platform,
                           .of = cluster->of,
                           .ns = mr_strdup(cluster->ns),
                           .name = mr_strdup(cluster->name),
                           .rights = mr_tree_new_list(),
                           .result = mr_tree_new_map(),
                           .done = done,
                           .userdata = userdata};
        if (inventory)
                need_rights_of_adoption(survey, inventory);
        need_rights_of_nodes(survey);
        list(survey, NULL);
        return survey;
}

Survey *survey_free(Survey *survey) {
        if (!survey)
                return NULL;
        client_cancel(survey->platform->client, survey->request);
        mr_tree_free(survey->page);
        mr_tree_free(survey->rights);
        mr_tree_free(survey->result);
        free(survey->ns);
        free(survey->name);
        free(survey);
        return NULL;
}
