/* Turns spec.build into a set of artifacts, and says how to build an image with it. */

#include "build.h"

#include <string.h>

#include "artifacts.h"
#include "environment.h"
#include "tags.h"

#define SHA512_DIGITS 128
#define REBUILD_ANNOTATION "strimzi.io/force-rebuild"

static void set_maven(const Workers *workers, const BuildArtifact *artifact, MrTree *entry) {
        const BuildMirror *mirror = artifact->mirrors.n > 0 ? artifact->mirrors.items : NULL;

        mr_tree_set_string(entry, "url", mirror ? mirror->url : artifact->repository);
        if (mirror)
                mr_tree_set_bool(entry, "mirror", true);
        mr_tree_set_string(entry, "coordinates",
                           mr_arena_strf(workers->arena, "%s:%s:%s", artifact->group,
                                         artifact->artifact, artifact->version));
        if (artifact->scope == SCOPE_COMPILE)
                mr_tree_set_string(entry, "scope", "compile");
        /* Maven finds those only in a project of the artifact's own, which can run code. */
        if (artifact->scope == SCOPE_OTHER)
                java_warn(workers->parts, "Ignored",
                          "includeScope of the artifact %s counts as runtime; use compile or "
                          "runtime",
                          artifact->artifact);
}

static void set_source(const Workers *workers, const BuildArtifact *artifact, MrTree *entry) {
        static const char *const types[] = {
                [BUILD_JAR] = "file",    [BUILD_TGZ] = "tar",    [BUILD_ZIP] = "zip",
                [BUILD_MAVEN] = "maven", [BUILD_OTHER] = "file",
        };

        mr_tree_set_string(entry, "type", types[artifact->type]);
        mr_tree_set_string(entry, "sha512", artifact->sha512);
        if (artifact->is_insecure)
                mr_tree_set_bool(entry, "insecure", true);
        if (artifact->type == BUILD_MAVEN)
                set_maven(workers, artifact, entry);
        else
                mr_tree_set_string(entry, "url", artifact->url);
        /* A name from the URL could hold a token. */
        if (artifact->type == BUILD_JAR)
                mr_tree_set_string(entry, "name", "artifact.jar");
        if (artifact->type == BUILD_OTHER)
                mr_tree_set_string(entry, "name",
                                   artifact->file_name ? artifact->file_name : "artifact");
}

static void add_plugin(const Workers *workers, const BuildPlugin *plugin, MrTree *list) {
        const BuildArtifact *artifacts = plugin->artifacts.items;

        for (size_t i = 0; i < plugin->artifacts.n; i++) {
                MrTree *entry = mr_tree_append(list, mr_tree_new_map());
                mr_tree_set_string(entry, "directory", plugin->name);
                set_source(workers, &artifacts[i], entry);
                if (artifacts[i].sha512 && strlen(artifacts[i].sha512) != SHA512_DIGITS)
                        java_warn(workers->parts, "InvalidChecksum",
                                  "spec.build.plugins[%s].artifacts[%zu].sha512sum: has %zu "
                                  "digits, but a SHA-512 has %d, so the build fails; use what "
                                  "sha512sum prints",
                                  plugin->name, i, strlen(artifacts[i].sha512), SHA512_DIGITS);
        }
}

static void add_kaniko_option(const Workers *workers, const char *field, const MrStrings *options,
                              size_t i, MrImageBuild *image) {
        if (mr_matches(options->items[i], "^--(insecure|skip-tls-verify)(=true)?$"))
                mr_strings_add(workers->arena, &image->push_options, "--tls-verify=false");
        else if (mr_matches(options->items[i], "^--(insecure|skip-tls-verify)-pull(=true)?$"))
                mr_strings_add(workers->arena, &image->build_options, "--tls-verify=false");
        else if (java_is_in_container(workers->facts))
                java_warn(workers->parts, "Ignored",
                          "spec.build.output.%s[%zu] has no effect, because Buildah builds the "
                          "image; remove it",
                          field, i);
}

/* A user's own options come last, so they win. */
static void set_output(const Workers *workers, const BuildOutput *output, MrImageBuild *image) {
        MrArena *arena = workers->arena;

        image->output = output->image;
        image->is_stream = output->is_stream;
        image->push_secret = output->push_secret;
        for (size_t i = 0; i < output->kaniko_options.n; i++)
                add_kaniko_option(workers, "additionalKanikoOptions", &output->kaniko_options, i,
                                  image);
        for (size_t i = 0; i < output->build_options.n; i++)
                if (mr_matches(output->build_options.items[i], "--" KANIKO_OPTION))
                        add_kaniko_option(workers, "additionalBuildOptions", &output->build_options,
                                          i, image);
                else
                        mr_strings_add(arena, &image->build_options,
                                       output->build_options.items[i]);
        for (size_t i = 0; i < output->push_options.n; i++)
                mr_strings_add(arena, &image->push_options, output->push_options.items[i]);
}

/* The annotation goes once the platform has recorded the request. */
static const char *take_request(const Workers *workers, MrDesired *ret) {
        const char *asked = mr_pairs_get(&workers->resource->annotations, REBUILD_ANNOTATION);
        const MrTree *record = mr_tree_get(
                mr_environment(workers->facts)->builds,
                mr_arena_strf(workers->arena, "%s/%s", workers->resource->ns, workers->group));

        if (mr_is_empty(asked) || mr_streq(asked, "false"))
                return NULL;
        if (mr_streq(asked, mr_tree_get_string(record, "asked")))
                mr_strings_add(workers->arena, &ret->answered, REBUILD_ANNOTATION);
        return asked;
}

static MrImageBuild *image_of(const Workers *workers, const char *directory, MrDesired *ret) {
        const MrTree *spec = mr_tree_get(workers->resource->tree, "spec"),
                     *config = workers_template(workers, "buildConfig");
        MrImageBuild *image = mr_arena_new_array(workers->arena, MrImageBuild, 1);

        *image = (MrImageBuild){
                .where = "spec.build",
                .base = mr_tree_get_string(spec, "image"),
                .software = workers->software,
                .version = workers->version,
                .directory = directory,
                .pull_secret = mr_tree_get_string(config, "pullSecret"),
                .asked = take_request(workers, ret),
                .resources = mr_tree_find(spec, "build.resources", false),
                .pod = workers_template(workers, "buildPod"),
                .container = workers_template(workers, "buildContainer"),
                .account = workers_template(workers, "buildServiceAccount"),
                .config = config,
                .tags = cluster_tags(workers->arena, workers->resource, NULL,
                                     "kafka-connect-build"),
        };
        tags_label(workers->arena, &image->tags, "strimzi.io/name",
                   mr_arena_strf(workers->arena, "%s-build", workers->group));
        return image;
}

bool build_add(const Workers *workers, const Build *build, const char *directory, MrDesired *ret) {
        MrTree *set = mr_parts_own(workers->parts, mr_tree_new_map());
        MrTree *list = mr_tree_need_list(set, "artifacts");

        if (!build || workers->resource->is_deleted)
                return false;
        for (size_t i = 0; i < build->plugins.n; i++)
                add_plugin(workers, (const BuildPlugin *) build->plugins.items + i, list);
        if (mr_tree_size(list) == 0)
                return false;
        MrImageBuild *image = image_of(workers, directory, ret);
        if (build->output)
                set_output(workers, build->output, image);
        mr_parts_add(workers->parts,
                     (MrPart){.kind = MR_PART_ARTIFACTS,
                              .artifacts = {.group = workers->group, .set = set, .image = image}});
        return !java_is_in_container(workers->facts);
}
