/* Answers with objects, lists, or the Tables that `kubectl get` prints. */

#include <inttypes.h>
#include <string.h>

#include "api/access/access.h"
#include "api/objects/objects.h"
#include "base/clock.h"
#include "internal/dates.h"
#include "io/columns.h"
#include "sdk/str.h"
#include "sdk/verdict.h"

Presenter presenter_of(Call *call) {
        const char *accept = call->request->accept;

        /* The presenter masks each object itself, before it becomes a row or a line of a stream. */
        call->response->filter = NULL;
        call->is_masked = true;
        return (Presenter){
                .api = call->api,
                .kind = call->kind,
                .api_version = api_version_text(call->group, call->api_version),
                .is_masked = call->caller.role == ROLE_VIEW && !(call->route->flags & ROUTE_STATIC),
                .is_table = accept && strstr(accept, "as=Table"),
                .has_whole_rows =
                        mr_streq(http_request_parameter(call->request, "includeObject"), "Object"),
        };
}

void presenter_done(Presenter *presenter) {
        free(TAKE(presenter->api_version));
}

/* Commands decide by what they read, so they get what the user wrote. */
static MrTree *as_written(const Presenter *presenter, MrTree *take_object) {
        _cleanup_(mr_tree_freep) MrTree *object = take_object;

        return api_refused(presenter->api, presenter->kind, api_metadata(object, "namespace"),
                           api_metadata(object, "name"))
                       ?: TAKE(object);
}

/* All versions of a kind have the same fields, so an object gets the version that was asked for. */
static MrTree *prepare(const Presenter *presenter, MrTree *take_object) {
        _cleanup_(mr_tree_freep) MrTree *object = as_written(presenter, take_object);

        mr_tree_set_string(object, "apiVersion", presenter->api_version);
        api_hide_values(object);
        MrTree *shown =
                presenter->is_masked
                        ? redactor_copy(remote_redactor(presenter->api->remote), NULL, object)
                        : TAKE(object);
        if (presenter->kind->is_global)
                mr_tree_remove(mr_tree_get(shown, "metadata"), "namespace");
        return shown;
}

static MrTree *cell_new(const MrColumn *column, const MrTree *object) {
        _cleanup_free_ char *text = column_value(object, column->path);
        int64_t time;

        if (mr_streq(column->path, "data"))
                return mr_tree_new_int((int64_t) mr_tree_size(mr_tree_get(object, "data")));
        if (!mr_ends_with(column->path, "Timestamp") || mr_time_read(text, &time, NULL) < 0)
                return mr_tree_new_string(text);
        _cleanup_free_ char *age = age_text(now_realtime_sec() - time);
        return mr_tree_new_string(age);
}

/* Adds the object's cell, or the column's definition for a NULL object. */
static void add_column(MrTree *list, MrColumn column, const MrTree *object) {
        MrTree *entry =
                mr_tree_append(list, object ? cell_new(&column, object) : mr_tree_new_map());

        if (object)
                return;
        mr_tree_set_string(entry, "name", column.name);
        mr_tree_set_string(entry, "type", mr_streq(column.path, "data") ? "integer" : "string");
        mr_tree_set_string(entry, "format", mr_streq(column.path, "metadata.name") ? "name" : "");
        mr_tree_set_string(entry, "description", column.path);
        mr_tree_set_int(entry, "priority", column.wide);
}

static void add_columns(MrTree *list, const MrKind *kind, const MrTree *object) {
        if (kind != &api_event_kind)
                add_column(list, (MrColumn){"Name", "metadata.name"}, object);
        for (const MrColumn *column = kind->columns; column && column->name; column++)
                add_column(list, *column, object);
        if (mr_kind_is_planned(kind))
                add_column(list,
                           (MrColumn){"Paused",
                                      "metadata.annotations.strimzi\\.io/pause-reconciliation"},
                           object);
        if (kind->is_data && kind->spec && mr_field_find(kind->spec, "data"))
                add_column(list, (MrColumn){"Data", "data"}, object);
        if (kind->spec)
                add_column(list, (MrColumn){"Age", "metadata.creationTimestamp"}, object);
        if (mr_kind_has_verdict(kind))
                add_column(list, (MrColumn){"Verdict", MR_VERDICT_PATH}, object);
}

static MrTree *collection_new(const Presenter *presenter, const char *version) {
        _cleanup_free_ char *kind = mr_strf("%sList", presenter->kind->name);
        MrTree *all = presenter->is_table ? api_object_new("meta.k8s.io/v1", "Table")
                                          : api_object_new(presenter->api_version, kind);

        mr_tree_set_string(mr_tree_need_map(all, "metadata"), "resourceVersion", version);
        mr_tree_need_list(all, presenter->is_table ? "rows" : "items");
        if (presenter->is_table)
                add_columns(mr_tree_need_list(all, "columnDefinitions"), presenter->kind, NULL);
        return all;
}

static MrTree *row_new(const Presenter *presenter, MrTree *take_object) {
        _cleanup_(mr_tree_freep) MrTree *object = take_object;
        MrTree *row = mr_tree_new_map();

        add_columns(mr_tree_need_list(row, "cells"), presenter->kind, object);
        if (presenter->has_whole_rows)
                mr_tree_set(row, "object", TAKE(object));
        else
                mr_tree_set(mr_tree_set(row, "object",
                                        api_object_new("meta.k8s.io/v1", "PartialObjectMetadata")),
                            "metadata", mr_tree_share(mr_tree_need_map(object, "metadata")));
        return row;
}

static void collection_add(const Presenter *presenter, MrTree *all, MrTree *take_object) {
        MrTree *object = prepare(presenter, take_object);

        if (presenter->is_table)
                mr_tree_append(mr_tree_get(all, "rows"), row_new(presenter, object));
        else
                mr_tree_append(mr_tree_get(all, "items"), object);
}

MrTree *presenter_show(const Presenter *presenter, MrTree *take_object) {
        if (!presenter->is_table)
                return prepare(presenter, take_object);
        MrTree *table = collection_new(presenter, api_metadata(take_object, "resourceVersion"));
        collection_add(presenter, table, take_object);
        return table;
}

/* A row has only the metadata, but kubectl keeps a copy of the values there. */
static void note_secret(Call *call, const Presenter *presenter, const MrTree *object) {
        if (mr_streq(call->kind->name, "Secret") &&
            (!presenter->is_table || presenter->has_whole_rows ||
             mr_tree_get(mr_tree_find(object, "metadata.annotations", false), LAST_APPLIED)))
                audit_secret(call, object);
}

void call_answer_object(Call *call, unsigned status, MrTree *take_object) {
        _cleanup_(presenter_done) Presenter presenter = presenter_of(call);

        note_secret(call, &presenter, take_object);
        _cleanup_(mr_tree_freep) MrTree *shown = presenter_show(&presenter, take_object);
        http_response_json(call->response, status, shown);
}

void call_answer_list(Call *call, MrTree *take_objects, int64_t version) {
        _cleanup_(mr_tree_freep) MrTree *objects = take_objects;
        _cleanup_free_ char *text = mr_strf("%" PRId64, version);
        _cleanup_(selector_done) Selector selector = {};

        if (http_request_flag(call->request, "watch"))
                return call_fail(call, 405, "%s cannot be watched; list them again", call->plural);
        if (selector_read(call, &selector) < 0)
                return;
        _cleanup_(presenter_done) Presenter presenter = presenter_of(call);
        _cleanup_(mr_tree_freep) MrTree *all = collection_new(&presenter, text);
        _cleanup_free_ MrTree **selected = mr_new(MrTree *, mr_tree_size(objects) + 1);
        size_t n = 0;
        for (size_t i = 0; i < mr_tree_size(objects); i++)
                if (selector_matches(&selector, mr_tree_at(objects, i)))
                        selected[n++] = mr_tree_share(mr_tree_at(objects, i));
        /* This ends the sharing, so a long list is changed without a copy. */
        mr_tree_free(TAKE(objects));
        for (size_t i = 0; i < n; i++) {
                note_secret(call, &presenter, selected[i]);
                collection_add(&presenter, all, selected[i]);
        }
        http_response_json(call->response, 200, all);
}
