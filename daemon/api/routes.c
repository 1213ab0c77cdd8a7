#include "api/routes.h"

#include "api/access/access.h"
#include "api/discovery/discovery.h"
#include "api/objects/objects.h"
#include "api/operations/operations.h"

#define OWN "/apis/millrace.io/v1"
#define CRDS "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"

/* Each row also needs a line in tests/api/routes.tsv. */
const Route api_routes[] = {
        {"GET HEAD", "/healthz", ROLE_VIEW, ROUTE_MONITORING, api_handle_health},
        {"GET HEAD", "/readyz", ROLE_VIEW, ROUTE_MONITORING, api_handle_health},
        {"GET HEAD", "/metrics", ROLE_VIEW, ROUTE_MONITORING, api_handle_health},
        {"GET", "/targets", ROLE_VIEW, ROUTE_MONITORING, api_handle_targets},

        /* Operations. operations.h describes their bodies. */
        {"GET", OWN "/{ns?}/holds", ROLE_VIEW, 0, api_handle_holds},
        {"PUT DELETE", OWN "/{ns}/holds/{name}", ROLE_EDIT, 0, api_handle_holds},
        {"POST", OWN "/{ns}/restarts", ROLE_EDIT, 0, api_handle_restarts},
        {"POST", OWN "/{ns}/renewals", ROLE_EDIT, 0, api_handle_renewals},
        {"POST", OWN "/{ns}/discards", ROLE_EDIT, 0, api_handle_discards},
        {"POST", OWN "/{ns}/moves", ROLE_EDIT, 0, api_handle_moves},
        {"POST", OWN "/{ns}/approvals", ROLE_EDIT, ROUTE_TEAM, api_handle_approvals},
        {"POST", OWN "/{ns}/withdrawals", ROLE_EDIT, ROUTE_TEAM, api_handle_withdrawals},
        {"GET", OWN "/{ns}/leftovers", ROLE_VIEW, 0, api_handle_leftovers},
        {"GET", OWN "/{ns}/undeletions", ROLE_VIEW, 0, api_handle_aside},
        {"POST", OWN "/{ns}/undeletions", ROLE_EDIT, 0, api_handle_undeletions},
        {"POST", OWN "/{ns}/reserve-releases", ROLE_EDIT, 0, api_handle_reserve_releases},
        {"POST", OWN "/{ns}/logs", ROLE_EDIT, ROUTE_READS, api_handle_logs},
        {"PUT DELETE", OWN "/{ns}/applies/{name}", ROLE_EDIT, ROUTE_READS | ROUTE_TEAM,
         api_handle_applies},
        {"POST", OWN "/previews", ROLE_EDIT, ROUTE_READS | ROUTE_FILTERS | ROUTE_TEAM,
         api_handle_previews},
        {"GET", OWN "/distributions", ROLE_VIEW, 0, api_handle_distributions},
        {"GET", OWN "/fileerrors", ROLE_EDIT, 0, api_handle_file_errors},
        {"POST", OWN "/inspections", ROLE_LOCAL, ROUTE_SECRETS, api_handle_inspections},
        {"POST", OWN "/backups", ROLE_LOCAL, ROUTE_SECRETS | ROUTE_DEPOSED, api_handle_backups},
        {"GET POST", OWN "/reviews", ROLE_LOCAL, 0, api_handle_reviews},
        {"GET", OWN "/{ns}/{plural}/{name}/plan", ROLE_VIEW, ROUTE_TEAM, api_handle_view},
        {"GET", OWN "/{ns}/{plural}/{name}/describe", ROLE_VIEW, ROUTE_TEAM, api_handle_view},
        {"GET", OWN "/{ns}/{plural}/{name}/events", ROLE_VIEW, ROUTE_TEAM, api_handle_view},
        {"GET", OWN "/{ns}/{plural}/{name}/verdicts", ROLE_VIEW, 0, api_handle_view},
        {"GET", OWN "/{ns}/{plural}/{name}/traffic", ROLE_VIEW, 0, api_handle_view},
        {"GET", OWN "/{ns}/{plural}/{name}/record", ROLE_EDIT, ROUTE_ALL_NAMESPACES,
         api_handle_view},
        {"GET", OWN "/{ns}/{plural}/{name}/hand-over", ROLE_LOCAL, ROUTE_SECRETS, api_handle_view},
        {"POST", OWN "/{ns}/kafkas/{name}/commands", ROLE_EDIT, ROUTE_READS, api_handle_commands},
        {"GET POST", OWN "/{ns}/{plural}/{name}/draft", ROLE_EDIT, ROUTE_READS, api_handle_draft},
        {"PUT", OWN "/{ns}/{plural}/{name}/spec", ROLE_EDIT, 0, api_handle_draft},
        {"GET", OWN "/{ns}/{plural}/{name}/fresh", ROLE_VIEW, ROUTE_TEAM, api_handle_fresh},
        {"GET", OWN "/{ns}/{plural}/{name}/ok-to-stop", ROLE_VIEW, ROUTE_ALL_NAMESPACES,
         api_handle_fresh},

        /* Access. */
        {"GET POST", OWN "/kubeconfigs", ROLE_LOCAL, 0, api_handle_kubeconfigs},
        {"DELETE", OWN "/kubeconfigs/{name}", ROLE_LOCAL, ROUTE_DEPOSED, api_handle_kubeconfigs},
        {"POST", "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews", ROLE_VIEW,
         ROUTE_STATIC | ROUTE_READS, api_handle_access_review},
        {"POST", "/apis/authentication.k8s.io/v1/selfsubjectreviews", ROLE_VIEW,
         ROUTE_STATIC | ROUTE_READS, api_handle_subject_review},

        /* Discovery. */
        {"GET", "/version", ROLE_VIEW, ROUTE_STATIC, api_handle_discovery},
        {"GET", "/api", ROLE_VIEW, ROUTE_STATIC, api_handle_discovery},
        {"GET", "/apis", ROLE_VIEW, ROUTE_STATIC, api_handle_discovery},
        {"GET", "/apis/{group}", ROLE_VIEW, ROUTE_STATIC, api_handle_discovery},
        {"GET", "/{api}", ROLE_VIEW, ROUTE_STATIC, api_handle_discovery},
        {"GET", "/openapi/v2", ROLE_VIEW, ROUTE_STATIC, api_handle_swagger},
        {"GET", "/openapi/v3", ROLE_VIEW, ROUTE_STATIC, api_handle_openapi},
        {"GET", "/openapi/v3/{api}", ROLE_VIEW, ROUTE_STATIC, api_handle_openapi},
        {"GET", CRDS, ROLE_VIEW, ROUTE_STATIC, api_handle_definitions},
        {"POST", CRDS, ROLE_EDIT, ROUTE_STATIC, api_handle_definitions},
        {"GET", CRDS "/{name}", ROLE_VIEW, ROUTE_STATIC, api_handle_definitions},
        {"PUT PATCH DELETE", CRDS "/{name}", ROLE_EDIT, ROUTE_STATIC, api_handle_definitions},

        /* Computed objects. */
        {"GET", "/api/v1/namespaces", ROLE_VIEW, ROUTE_FILTERS | ROUTE_TEAM, api_handle_namespaces},
        {"POST", "/api/v1/namespaces", ROLE_EDIT, ROUTE_FILTERS | ROUTE_DRY_RUN,
         api_handle_namespaces},
        {"GET", "/api/v1/namespaces/{name}", ROLE_VIEW, ROUTE_FILTERS | ROUTE_TEAM,
         api_handle_namespaces},
        {"PUT PATCH DELETE", "/api/v1/namespaces/{name}", ROLE_EDIT, ROUTE_FILTERS | ROUTE_DRY_RUN,
         api_handle_namespaces},
        {"GET", "/api/v1/{ns?}/events", ROLE_VIEW, ROUTE_FILTERS | ROUTE_TEAM, api_handle_events},
        {"GET", "/api/v1/{ns}/events/{name}", ROLE_VIEW, ROUTE_TEAM, api_handle_events},

        /* Stored objects. These paths match any plural, so they come last. */
        {"GET POST", "/api/v1/{ns?}/secrets", ROLE_EDIT, ROUTE_FILTERS | ROUTE_DRY_RUN | ROUTE_TEAM,
         api_handle_secrets},
        {"GET PUT PATCH DELETE", "/api/v1/{ns?}/secrets/{name}", ROLE_EDIT,
         ROUTE_DRY_RUN | ROUTE_TEAM, api_handle_secrets},
        {"GET", "/{api}/{ns?}/{plural}", ROLE_VIEW, ROUTE_FILTERS | ROUTE_TEAM,
         api_handle_resource},
        {"POST", "/{api}/{ns?}/{plural}", ROLE_EDIT, ROUTE_DRY_RUN | ROUTE_TEAM,
         api_handle_resource},
        {"GET", "/{api}/{ns?}/{plural}/{name}", ROLE_VIEW, ROUTE_TEAM, api_handle_resource},
        {"PUT PATCH DELETE", "/{api}/{ns?}/{plural}/{name}", ROLE_EDIT, ROUTE_DRY_RUN | ROUTE_TEAM,
         api_handle_resource},
        {"GET", "/{api}/{ns?}/{plural}/{name}/status", ROLE_VIEW, ROUTE_TEAM, api_handle_resource},
        {"PUT PATCH", "/{api}/{ns?}/{plural}/{name}/status", ROLE_LOCAL, ROUTE_DRY_RUN,
         api_handle_resource},
        {"GET", "/{api}/{ns}/{plural}/{name}/scale", ROLE_VIEW, 0, api_handle_resource},
        {"PUT PATCH", "/{api}/{ns}/{plural}/{name}/scale", ROLE_EDIT, ROUTE_DRY_RUN,
         api_handle_resource},
        {},
};
