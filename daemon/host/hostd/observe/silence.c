#include "silence.h"

#include "base/log.h"
#include "host/common/markers.h"
#include "host/common/permissions.h"
#include "host/common/records.h"
#include "host/common/render.h"
#include "sdk/str.h"

/* A node keeps its partitions or its lead while it hangs, and cannot shut down without its disk. */
static char *message_of(const MrTree *answer, const char *path, const char *unit) {
        return mr_strf("the disk of %s on %s does not answer; thaw or repair it%s%s%s", path,
                       mr_tree_get_string(mr_tree_get(answer, "host"), "hostname") ?: "its host",
                       unit ? ". If nodes on other disks have its data, let them take over: "
                              "run 'systemctl kill -s KILL "
                            : "",
                       unit ?: "", unit ? "' there" : "");
}

static bool is_avoided(const char *root, const MrTree *entry) {
        return host_path_is_avoided(root, mr_tree_get_string(entry, "path")) ||
               host_path_is_avoided(root, mr_tree_get_string(entry, "directory"));
}

static void recall_claims(const char *root, const MrTree *last, MrTree *claims) {
        for (size_t i = mr_tree_size(claims); i-- > 0;)
                if (is_avoided(root, mr_tree_at(claims, i)))
                        mr_tree_remove_at(claims, i);
        for (size_t i = 0; i < mr_tree_size(last); i++)
                if (is_avoided(root, mr_tree_at(last, i)))
                        mr_tree_set(claims, mr_tree_key(last, i),
                                    mr_tree_copy(mr_tree_at(last, i)));
}

void host_silence_remember(const char *root, const MrTree *claims) {
        static const char *const passing[] = {"used", "space", "reserve", "outgrown", "restored"};

        for (size_t i = 0; i < mr_tree_size(claims); i++) {
                _cleanup_(mr_tree_freep) MrTree *claim = mr_tree_copy(mr_tree_at(claims, i));
                _cleanup_error_ MrError err = MR_ERROR_INIT;
                for (size_t k = 0; k < MR_ELEMENTS(passing); k++)
                        mr_tree_remove(claim, passing[k]);
                if (host_record_write(root, HOST_RECORDS_SEEN, mr_tree_key(claims, i), claim,
                                      &err) < 0)
                        log_debug(NULL, NULL, "%s", err.message);
        }
}

/* After a crash or a reboot. A record may be old, so it counts only if it says that the claim has
 * data, and a node's list of markers agrees. */
static void recall_records(const char *root, MrTree *claims) {
        _cleanup_(mr_tree_freep) MrTree *markers = mr_tree_new_map();
        _cleanup_dir_ HostDir dir = HOST_DIR_INIT;
        _cleanup_names_ HostNames names = {};

        if (host_dir_open(root, HOST_RECORDS_SEEN, false, &dir, NULL) >= 0 && dir.fd >= 0)
                (void) !host_dir_list(&dir, false, &names, NULL);
        for (size_t i = 0; i < names.n; i++) {
                if (mr_tree_get(claims, names.items[i]))
                        continue;
                _cleanup_(mr_tree_freep) MrTree *claim = host_json_read(&dir, names.items[i]);
                if (!is_avoided(root, claim) || !mr_tree_get_bool(claim, "prepared", false) ||
                    mr_tree_get_bool(claim, "lost", false))
                        continue;
                host_markers_read_all(root, markers);
                if (mr_tree_get(claim, "directory") ||
                    host_markers_find(markers, mr_tree_get_string(claim, "path")))
                        mr_tree_set(claims, names.items[i], TAKE(claim));
        }
}

static bool is_of_class(const MrTree *problem, const char *name) {
        return mr_streq(mr_tree_get_string(problem, "entry"), "storage_classes") &&
               mr_streq(mr_tree_get_string(problem, "name"), name);
}

static void problem_remove(MrTree *problems, const char *class_name) {
        for (size_t i = mr_tree_size(problems); i-- > 0;)
                if (is_of_class(mr_tree_at(problems, i), class_name))
                        mr_tree_remove_at(problems, i);
}

static bool was_read(const MrTree *host, const HostStorageClass *class) {
        const MrTree *problems = mr_tree_get(host, "problems");

        for (size_t i = 0; i < mr_tree_size(problems); i++)
                if (is_of_class(mr_tree_at(problems, i), class->name))
                        return false;
        return mr_streq(mr_tree_get_string(mr_tree_get(host, "storage_classes"), class->name),
                        class->path);
}

static void recall_class(const HostStorageClass *class, const MrTree *last, MrTree *host) {
        const MrTree *space = mr_tree_get(mr_tree_get(last, "storage"), class->name),
                     *aside = mr_tree_get(last, "aside");

        problem_remove(mr_tree_get(host, "problems"), class->name);
        if (space)
                mr_tree_set(mr_tree_get(host, "storage"), class->name, mr_tree_copy(space));
        for (size_t i = 0; i < mr_tree_size(aside); i++)
                if (mr_streq(mr_tree_get_string(mr_tree_at(aside, i), "storage_class"),
                             class->name))
                        mr_tree_append(mr_tree_get(host, "aside"),
                                       mr_tree_copy(mr_tree_at(aside, i)));
}

static void problem_set(MrTree *answer, const char *class_name, const char *path,
                        const char *unit) {
        MrTree *problems = mr_tree_get(mr_tree_get(answer, "host"), "problems");
        _cleanup_error_ MrError err = {MR_TRANSIENT, .message = message_of(answer, path, unit)};

        problem_remove(problems, class_name);
        mr_tree_set_bool(host_problem_add(problems, "storage_classes", class_name, &err), "silent",
                         true);
}

/* A claim that no unit uses may be unknown too. */
static void check_unused(const char *root, const HostStorageClass *class, MrTree *answer) {
        _cleanup_dir_ HostDir base = HOST_DIR_INIT;
        _cleanup_names_ HostNames names = {};

        if (host_path_is_avoided(root, class->path))
                return problem_set(answer, class->name, class->path, NULL);
        if (host_dir_open(root, class->path, false, &base, NULL) >= 0 && base.fd >= 0)
                (void) !host_dir_list(&base, false, &names, NULL);
        for (size_t i = 0; i < names.n; i++) {
                _cleanup_free_ char *path = mr_strf("%s/%s", class->path, names.items[i]);
                if (host_path_is_avoided(root, path) &&
                    !mr_tree_get(mr_tree_get(answer, "claims"), names.items[i]) &&
                    !host_claim_is_abandoned(root, names.items[i], NULL))
                        problem_set(answer, class->name, path, NULL);
        }
}

void host_silence_recall(const char *root, const HostConfig *config, const MrTree *last,
                         MrTree *answer) {
        const HostStorageClass *classes = config->storage_classes.items;
        const MrTree *host = mr_tree_get(last, "host");

        recall_claims(root, mr_tree_get(last, "claims"), mr_tree_get(answer, "claims"));
        recall_records(root, mr_tree_get(answer, "claims"));
        for (size_t i = 0; i < config->storage_classes.n; i++)
                if (!was_read(host, &classes[i]))
                        check_unused(root, &classes[i], answer);
                else if (host_path_is_avoided(root, classes[i].path))
                        recall_class(&classes[i], host, mr_tree_get(answer, "host"));
}

bool host_silence_check(const char *root, const HostConfig *config, const MrTree *properties,
                        const char *unit, MrTree *answer) {
        const MrTree *volumes = mr_tree_get(properties, "volumes");
        bool has_avoided = false;

        MR_TREE_EACH (volume, volumes) {
                const char *claim = mr_tree_get_string(volume, "claim");
                const HostStorageClass *class = host_config_storage_class(
                        config, mr_tree_get_string(volume, "storage_class") ?: "");
                if (!class || !claim)
                        continue;
                _cleanup_free_ char *path = mr_strdup(mr_tree_get_string(volume, "directory"))
                                                    ?: mr_strf("%s/%s", class->path, claim);
                if (!host_path_is_avoided(root, path))
                        continue;
                has_avoided = true;
                if (!mr_tree_get(mr_tree_get(answer, "claims"), claim))
                        problem_set(answer, class->name, path, unit);
        }
        return has_avoided;
}

/* No repair ends a recalled fault, so the daemon would repeat it until the disk answers. */
static void drop_repairable(MrTree *faults) {
        for (size_t i = mr_tree_size(faults); i-- > 0;)
                if (mr_tree_get(mr_tree_at(faults, i), "repairable"))
                        mr_tree_remove_at(faults, i);
}

static void report_instance(const HostDisks *disks, const MrTree *answer, const char *name,
                            MrTree *instance) {
        const MrTree *volumes = mr_tree_get(mr_tree_get(instance, "unit"), "volumes");

        for (size_t i = 0; i < mr_tree_size(volumes); i++) {
                const char *claim = mr_tree_get_string(mr_tree_at(volumes, i), "claim") ?: "";
                const MrTree *seen = mr_tree_get(mr_tree_get(answer, "claims"), claim);
                const char *path =
                        mr_tree_get_string(seen, "directory") ?: mr_tree_get_string(seen, "path");
                if (!path || !host_disks_is_silent(disks, path, mr_tree_get(seen, "capacity")))
                        continue;
                _cleanup_free_ char *unit =
                        host_unit_name(mr_tree_get_string(instance, "class"), name);
                _cleanup_free_ char *message = message_of(
                        answer, path, mr_tree_get_int(instance, "pid", 0) > 0 ? unit : NULL);
                MrTree *fault =
                        host_fault_add(mr_tree_need_list(instance, "start_faults"), "%s", message);
                mr_tree_set_string(fault, "claim", claim);
                mr_tree_set_bool(fault, "silent", true);
                drop_repairable(mr_tree_get(instance, "start_faults"));
        }
}

void host_silence_report(const HostDisks *disks, MrTree *answer) {
        const MrTree *instances = mr_tree_get(answer, "instances");

        mr_tree_set(mr_tree_get(answer, "host"), "silent", host_disks_list_silent(disks));
        for (size_t i = 0; i < mr_tree_size(instances); i++)
                report_instance(disks, answer, mr_tree_key(instances, i), mr_tree_at(instances, i));
}
