#pragma once

/* The handlers of routes that serve no objects. Braces show the body of a request. */

#include "api/call/call.h"

void api_handle_health(Call *call);
/* Prometheus' HTTP service discovery. */
void api_handle_targets(Call *call);
void api_handle_holds(Call *call);            /* {reason} */
void api_handle_restarts(Call *call);         /* {node | cluster, reason} */
void api_handle_renewals(Call *call);         /* {node, reason} */
void api_handle_discards(Call *call);         /* {node, reason} */
void api_handle_moves(Call *call);            /* {node, host} */
void api_handle_leftovers(Call *call);        /* lists the storage that is kept of removed nodes */
void api_handle_aside(Call *call);            /* lists the data that is set aside */
void api_handle_undeletions(Call *call);      /* {name} returns {items}, or {error} */
void api_handle_reserve_releases(Call *call); /* the same, with the name of a node */
void api_handle_distributions(Call *call);    /* lists the software of each host */
void api_handle_file_errors(Call *call);      /* lists the files of resources.d that are refused */
/* {host, node, lines, since, after} returns one page of a node's log, or {error}. {host, node,
 * file} returns a file of the node, or their list for an empty name. */
void api_handle_logs(Call *call);
/* {host} returns the processes that could be adopted there, with their secrets, or {error}. */
void api_handle_inspections(Call *call);
/* {kind, name, token} */
void api_handle_approvals(Call *call);
/* {node} or {kind, name, token}, where the token may be absent. */
void api_handle_withdrawals(Call *call);
/* {saved}: refreshes the second copy of the state. `saved` records a backup. */
void api_handle_backups(Call *call);
/* {accept: keys}: the resources that wait for consent after a restore. */
void api_handle_reviews(Call *call);
/* {items: resources, write}: returns their plans and stores nothing. `write` is apply, the default,
 * update or delete. The answer repeats it. */
void api_handle_previews(Call *call);
/* PUT begins or renews an apply of several resources, and DELETE ends it. */
void api_handle_applies(Call *call);
/* Gives each plan of a preview its `summary`. */
void api_add_summaries(MrTree *plans);
/* GET returns {text, hasSecrets, source, resource}. POST takes such a text and returns {spec,
 * plans}. PUT stores it if the parameters uid and generation match the resource. */
void api_handle_draft(Call *call);
void api_handle_view(Call *call); /* plan, describe, events, record, traffic */
void api_handle_fresh(Call *call);

void api_handle_access_review(Call *call);
void api_handle_subject_review(Call *call);
