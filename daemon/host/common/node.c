#include "node.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "claims.h"
#include "consent.h"
#include "markers.h"
#include "origin.h"
#include "records.h"
#include "sdk/str.h"

int host_node_open(const char *root, const char *instance, HostDir *ret, MrError *err) {
        _cleanup_dir_ HostDir nodes = HOST_DIR_INIT;

        int r = host_dir_open(root, HOST_NODES_DIRECTORY, false, &nodes, err);
        if (r < 0)
                return r;
        if (nodes.fd < 0) {
                *ret = HOST_DIR_INIT;
                return 0;
        }
        return host_dir_open_beneath(&nodes, instance, ret, err);
}

static int node_make(const char *root, const HostStep *step, gid_t *ret_gid, HostDir *ret,
                     MrError *err) {
        _cleanup_dir_ HostDir nodes = HOST_DIR_INIT;
        uid_t uid;

        int r = host_class_ids(step->class, &uid, ret_gid, err);
        if (r >= 0)
                r = host_dir_open(root, HOST_NODES_DIRECTORY, true, &nodes, err);
        return r < 0 ? r
                     : host_dir_make(&nodes, step->instance, *ret_gid, HOST_NODE_MODE, ret, err);
}

int host_node_file_write(const char *root, const HostStep *step, MrError *err) {
        _cleanup_dir_ HostDir node = HOST_DIR_INIT;
        HostAccess access = {.uid = geteuid(), .mode = HOST_FILE_MODE};
        _cleanup_(mr_buf_wipe) MrBuf bytes = {};

        if (step->is_base64 <= 0)
                mr_buf_puts(&bytes, step->content);
        else if (mr_unbase64(step->content, strlen(step->content), &bytes) < 0)
                return mr_fail(err, MR_INVALID, "content", "this is not base64; encode the file");
        int r = node_make(root, step, &access.gid, &node, err);
        if (r >= 0 && step->is_private > 0) {
                access.mode = HOST_PRIVATE_MODE;
                r = host_class_ids(step->class, &access.uid, &access.gid, err);
        }
        return r < 0 ? r
                     : host_file_write_for(&node, step->name, mr_buf_text(&bytes), bytes.size,
                                           access, err);
}

int host_node_file_remove(const char *root, const HostStep *step, MrError *err) {
        _cleanup_dir_ HostDir node = HOST_DIR_INIT;

        int r = host_node_open(root, step->instance, &node, err);
        return r < 0 || node.fd < 0 ? r : host_file_remove(&node, step->name, err);
}

int host_node_manifest_read(const HostDir *node, MrTree **ret, MrError *err) {
        _cleanup_buf_ MrBuf text = {};

        *ret = NULL;
        int r = host_file_read(node, "manifest.json", HOST_MANIFEST_MAX, &text, err);
        if (r <= 0)
                return r;
        return mr_json_read(mr_buf_text(&text), text.size, "manifest.json", ret, err);
}

/* An instance cannot change its class. A damaged manifest is overwritten. */
static int class_check(const HostDir *node, const HostStep *step, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *manifest = NULL;

        if (host_node_manifest_read(node, &manifest, NULL) < 0)
                return 0;
        const char *found = mr_tree_get_string(manifest, "class");
        if (found && !mr_streq(found, step->class_name))
                return mr_fail(err, MR_INVALID, "class",
                               "%s is a unit of class %s; remove it first", step->instance, found);
        return 0;
}

/* Units mount over the base directories of all storage classes, so these must exist. */
static int volumes_check(const char *root, const HostConfig *config, const HostStep *step,
                         MrError *err) {
        const HostStorageClass *classes = config->storage_classes.items;
        const HostVolume *volumes = step->properties->volumes.items;

        for (size_t i = 0; i < config->storage_classes.n; i++) {
                _cleanup_dir_ HostDir base = HOST_DIR_INIT;
                if (host_path_is_avoided(root, classes[i].path))
                        continue;
                int r = host_dir_open(root, classes[i].path, true, &base, err);
                if (r < 0)
                        return r;
        }
        for (size_t i = 0; i < step->properties->volumes.n; i++) {
                int r = host_claim_check(root, &volumes[i], step->class, err);
                if (r >= 0 && volumes[i].directory &&
                    !(step->origin && mr_pairs_get(&step->origin->directories, volumes[i].claim)))
                        r = mr_fail(err, MR_INVALID, NULL, "claim %s was adopted with another node",
                                    volumes[i].claim);
                if (r < 0)
                        return mr_error_within(err, r, "properties.volumes[%zu]", i);
        }
        return 0;
}

int host_dropin_write(const char *root, const char *unit, const char *file, const char *text,
                      MrError *err) {
        _cleanup_dir_ HostDir units = HOST_DIR_INIT, dropins = HOST_DIR_INIT;
        _cleanup_free_ char *name = mr_strf("%s.d", unit);

        int r = host_dir_open(root, HOST_UNITS_DIRECTORY, true, &units, err);
        if (r >= 0)
                r = host_dir_make(&units, name, getegid(), 0755, &dropins, err);
        return r < 0 ? r
                     : host_file_write(&dropins, file, text, strlen(text), getegid(), 0644, err);
}

static int dropin_write(const char *root, const HostConfig *config, const HostStep *step,
                        MrError *err) {
        _cleanup_free_ char *unit = host_unit_name(step->class_name, step->instance);
        _cleanup_buf_ MrBuf text = {};

        host_render_dropin(step->class_name, step->instance, step->properties, config, &text);
        return host_dropin_write(root, unit, HOST_DROPIN_NAME, mr_buf_text(&text), err);
}

int host_node_known_write(const char *root, const char *instance, const MrTree *markers,
                          const MrTree *claims, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *found = mr_tree_new_map(), *known = mr_tree_new_map();
        _cleanup_dir_ HostDir node = HOST_DIR_INIT;

        if (mr_tree_size(markers) == 0)
                return 0;
        int r = host_node_open(root, instance, &node, err);
        if (r >= 0 && node.fd >= 0)
                r = host_markers_read(&node, found, err);
        if (r < 0 || node.fd < 0)
                return r;
        for (size_t i = 0; i < mr_tree_size(markers); i++) {
                const char *marker = mr_tree_key(markers, i),
                           *claim = mr_tree_string(mr_tree_at(markers, i));
                if (mr_tree_get(found, marker) ||
                    mr_tree_get_bool(mr_tree_get(claims, claim), "prepared", false))
                        mr_tree_set(known, marker, mr_tree_new_null());
        }
        return mr_tree_equal(found, known) ? 0 : host_markers_write(&node, known, err);
}

/* Writes the marker list now: a node with existing data may start before the next observation. */
static int known_note(const char *root, const HostStep *step, MrError *err) {
        const HostVolume *volumes = step->properties->volumes.items;
        _cleanup_(mr_tree_freep) MrTree *markers = host_node_markers(step->properties),
                                        *claims = mr_tree_new_map();

        for (size_t i = 0; i < step->properties->volumes.n; i++)
                if (host_claim_held_data(root, &volumes[i]))
                        mr_tree_set_bool(mr_tree_need_map(claims, volumes[i].claim), "prepared",
                                         true);
        return host_node_known_write(root, step->instance, markers, claims, err);
}

/* Writes the manifest last, so that it never describes an incomplete change. */
int host_node_unit_write(const char *root, const HostConfig *config, const HostStep *step,
                         MrError *err) {
        _cleanup_dir_ HostDir node = HOST_DIR_INIT;
        _cleanup_buf_ MrBuf launch = {}, manifest = {};
        int changed, r;
        gid_t gid;

        if ((r = volumes_check(root, config, step, err)) < 0 ||
            (r = node_make(root, step, &gid, &node, err)) < 0 ||
            (r = class_check(&node, step, err)) < 0 ||
            (r = host_file_remove(&node, HOST_LEFT_NAME, err)) < 0)
                return r;
        host_render_launch(step->properties, config, &launch);
        changed = r = host_file_write(&node, "launch", launch.data, launch.size, gid,
                                      HOST_FILE_MODE, err);
        if (r < 0 || (r = known_note(root, step, err)) < 0)
                return r;
        r = dropin_write(root, config, step, err);
        if (r < 0)
                return r;
        changed |= r;
        host_render_manifest(step->class_name, step->instance, step->properties->tree, &manifest);
        r = host_file_write(&node, "manifest.json", manifest.data, manifest.size, gid,
                            HOST_FILE_MODE, err);
        return r < 0 ? r : changed | r;
}

/* Other drop-ins in the directory are the administrator's and stay. */
int host_dropin_remove(const char *root, const char *unit, const char *file, MrError *err) {
        _cleanup_dir_ HostDir units = HOST_DIR_INIT, dropins = HOST_DIR_INIT;
        _cleanup_free_ char *name = mr_strf("%s.d", unit);

        int r = host_dir_open(root, HOST_UNITS_DIRECTORY, true, &units, err);
        if (r >= 0)
                r = host_dir_open_beneath(&units, name, &dropins, err);
        if (r < 0 || dropins.fd < 0)
                return r;
        r = host_file_remove(&dropins, file, err);
        if (r <= 0)
                return r;
        /* The record of a block may be on another file system, and is removed next. */
        r = host_dir_sync(&dropins, err);
        (void) unlinkat(units.fd, name, AT_REMOVEDIR);
        return r < 0 ? r : 1;
}

/* A removed claim has no record. So these are on disks that are missing, as after a reboot. */
static int abandon_claims(const char *root, const char *instance, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *manifest = NULL;
        _cleanup_dir_ HostDir node = HOST_DIR_INIT;

        int r = host_node_open(root, instance, &node, err);
        if (r < 0 || node.fd < 0 || host_node_manifest_read(&node, &manifest, NULL) < 0)
                return r;
        const MrTree *volumes = mr_tree_find(manifest, "properties.volumes", false);
        for (size_t i = 0; r >= 0 && i < mr_tree_size(volumes); i++) {
                const char *claim = mr_tree_get_string(mr_tree_at(volumes, i), "claim") ?: "";
                _cleanup_(mr_tree_freep) MrTree *seen =
                        host_record_read(root, HOST_RECORDS_SEEN, claim);
                const char *id = mr_tree_get_string(mr_tree_get(seen, "identity"), "cluster_id");
                if (id)
                        r = host_claim_abandon(root, claim, id, err);
        }
        return r;
}

/* Removes the drop-in first. After a crash, the next pass finds and removes the node directory. */
int host_node_unit_remove(const char *root, const HostStep *step, bool *ret_dropin, MrError *err) {
        _cleanup_dir_ HostDir nodes = HOST_DIR_INIT;
        _cleanup_free_ char *unit = host_unit_name(step->class_name, step->instance);

        int changed = step->abandons == 1 ? abandon_claims(root, step->instance, err) : 0;
        if (changed >= 0)
                changed = host_dropin_remove(root, unit, HOST_DROPIN_NAME, err);
        if (changed < 0)
                return changed;
        *ret_dropin = changed > 0;
        int r = host_dir_open(root, HOST_NODES_DIRECTORY, true, &nodes, err);
        if (r < 0)
                return r;
        r = host_tree_remove(&nodes, step->instance, err);
        return r < 0 ? r : changed | r;
}
