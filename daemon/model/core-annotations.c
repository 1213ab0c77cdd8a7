/* The rows of the core and the platforms in the table of annotations. */

#include "annotation-table.h"
#include "annotations.h"
#include "approval.h"
#include "foreign-names.h"
#include "secret-notes.h"

const MrAnnotation core_annotations[] = {
        {MR_APPROVE_ANNOTATION, .on = MR_ON_CLUSTERS | MR_ON_TENANTS, .use = MR_ANNOTATION_ACTION,
         .doc = "tokens of open approvals, separated by commas. Each approves one loss, once, as "
                "`millctl "
                "approve` does"},
        {ANNOTATION_ROLL, .others = "a pod or StatefulSet", .on = MR_ON_CLUSTERS | MR_ON_MEMBERS,
         .use = MR_ANNOTATION_ACTION,
         .doc = "restarts its nodes one at a time, as `millctl restart` does"},
        {ANNOTATION_DISCARD, .others = "a pod or StatefulSet", .on = MR_ON_CLUSTERS | MR_ON_MEMBERS,
         .use = MR_ANNOTATION_ACTION,
         .doc = "**deletes a node's data**, as `millctl delete-data` does. The node starts empty "
                "and "
                "replicates from the others. On a resource, the value is a comma-separated list of "
                "nodes. It has no effect on a resource that is created with it"},
        {ANNOTATION_RENEW, .kinds = "Secret", .use = MR_ANNOTATION_ACTION,
         .doc = "[renews the certificate](certificates.md#renewal) of a CA or a user, or makes a "
                "[new password](users.md#after-a-leak). On a host you apply a Secret with it. To "
                "renew again, apply another value; do not delete that Secret"},
        {ANNOTATION_REPLACE, .kinds = "Secret", .use = MR_ANNOTATION_ACTION,
         .doc = "[replaces the key](certificates.md#replacing-a-ca-key) of a CA. Clients need the "
                "new `ca.crt`"},
        {MR_PAUSE_ANNOTATION, .value = "true", .on = MR_ON_CLUSTERS | MR_ON_TENANTS | MR_ON_TASKS,
         .doc = "[pauses](changes.md#leaving-things-alone) all changes to it, as `millctl pause` "
                "does"},
        {MR_PROCEDURE_ANNOTATION, .on = MR_ON_CLUSTERS,
         .doc = "`pause`, `finish` or `undo` for its [procedures](changes.md#procedures), as "
                "`millctl procedure` does. "
                "Remove it to go on"},
        {ANNOTATION_CONFIRM, .on = MR_ON_CLUSTERS | MR_ON_TENANTS,
         .doc = "`true` lets a deletion go on without a check or a wait, and `false` deletes only "
                "the resource"},
        {MR_TAKE_OVER_ANNOTATION, .on = MR_ON_CLUSTERS,
         .doc = "moves a cluster from Strimzi. `inspect` only checks it. `start` "
                "[adopts it while it runs](strimzi.md#adopting-a-running-cluster). `stopped` "
                "[takes "
                "it over](strimzi.md#taking-over-a-stopped-cluster) once its pods are gone. `undo` "
                "gives it back. On hosts, `millctl adopt start` sets it"},
        {MR_REVERSIBLE_ANNOTATION, .use = MR_ANNOTATION_OWN,
         .doc = "says that a cluster can still [go back to Strimzi](strimzi.md#going-back). "
                "millrace removes it before another release, metadata version, feature level "
                "or kind of quorum. It also does so before a new CA key, a new or deleted claim, "
                "or a removed node. Features rise to the levels of the metadata version by "
                "themselves, so a cluster that Strimzi has upgraded may lose it soon"},
        {MR_ADOPTION_STATUS_ANNOTATION, .use = MR_ANNOTATION_OWN,
         .doc = "the status of a cluster during its [adoption from "
                "Strimzi](strimzi.md#adopting-a-running-cluster)"},
        {MR_ADOPTED_IMAGES_ANNOTATION, .use = MR_ANNOTATION_OWN,
         .doc = "the images that an adopted cluster keeps until its version changes"},
        {MR_COPY_OF_ANNOTATION, .use = MR_ANNOTATION_OWN,
         .doc = "the pod or NetworkPolicy of Strimzi that an adoption has saved in this object"},
        {MR_FOREIGN_ANNOTATION, .use = MR_ANNOTATION_OWN,
         .doc = "marks the daemon's own copy of a resource that Strimzi runs"},
        {MR_OWNER_NOTE, .use = MR_ANNOTATION_OWN,
         .doc = "the resource that an object belongs to. Set it to [hand an object "
                "over](safety.md#objects-that-exist-already)"},
        {ANNOTATION_REFUSED, .use = MR_ANNOTATION_OWN,
         .doc = "marks the daemon's own copy of a [refused "
                "edit](troubleshooting.md#a-resource-was-refused)"},
        {MR_DONE_NOTE, .use = MR_ANNOTATION_OWN,
         .doc = "the last request that was carried out for a Secret"},
        {MR_SOURCE_NOTE, .use = MR_ANNOTATION_OWN,
         .doc = "the Secret and key that a password was copied from"},
        {MR_COPIED_KEY_NOTE, .use = MR_ANNOTATION_OWN,
         .doc = "marks a Secret that once held the key of a CA"},
        {"millrace.io/signers", .use = MR_ANNOTATION_OWN,
         .doc = "the CA keys in a trust bundle that have signed certificates"},
        {"millrace.io/dropped", .use = MR_ANNOTATION_OWN,
         .doc = "the former CAs that were dropped from a trust bundle, and when others will be"},
        {"millrace.io/flawed", .use = MR_ANNOTATION_OWN,
         .doc = "the earlier content of a trust bundle, whose CA the nodes refused"},
        {"millrace.io/former-days", .use = MR_ANNOTATION_OWN,
         .doc = "how long a CA's replaced key stays trusted"},
        {"millrace.io/kept-with-claims", .use = MR_ANNOTATION_OWN,
         .doc = "marks a CA that is deleted with its cluster, because the spec says so or a "
                "relocation has not finished"},
        {"millrace.io/left", .use = MR_ANNOTATION_OWN,
         .doc = "marks the daemon's copy of a CA that only the claims of a deleted cluster keep"},
        {"millrace.io/restored", .use = MR_ANNOTATION_OWN,
         .doc = "marks the daemon's copy of a Secret that has gone back to an older version"},
        {"millrace.io/renewable", .use = MR_ANNOTATION_OWN,
         .doc = "marks a password that `force-renew` may replace"},
        {"millrace.io/kept", .use = MR_ANNOTATION_OWN,
         .doc = "what a new daemon needs to recover a Secret"},
        {"strimzi.io/ca-cert-generation", .use = MR_ANNOTATION_OWN,
         .doc = "counts a CA's certificates"},
        {"strimzi.io/ca-key-generation", .use = MR_ANNOTATION_OWN, .doc = "counts a CA's keys"},
        {"millrace.io/identity", .use = MR_ANNOTATION_OWN,
         .doc = "the cluster and node whose data a claim has"},
        {"millrace.io/reads", .use = MR_ANNOTATION_OWN,
         .doc = "the uid of the claim that a pod reads"},
        {"millrace.io/fingerprint", .use = MR_ANNOTATION_OWN,
         .doc = "a digest of what a pod was started with"},
        {"millrace.io/pod-counts-as", .use = MR_ANNOTATION_OWN,
         .doc = "the fingerprint that an upgrade could not write to a set's pod"},
        {"millrace.io/unwritable-pod", .use = MR_ANNOTATION_OWN,
         .doc = "the uid of a set's first pod that a policy kept from being written"},
        {"millrace.io/version", .use = MR_ANNOTATION_OWN, .doc = "the version that a node runs"},
        {"millrace.io/settings", .use = MR_ANNOTATION_OWN,
         .doc = "the settings that a node runs with"},
        {"millrace.io/node", .use = MR_ANNOTATION_OWN, .doc = "the node that an object belongs to"},
        {"millrace.io/aliases", .use = MR_ANNOTATION_OWN,
         .doc = "says that a cluster's nodes have aliases, and why"},
        {"millrace.io/alias-of", .use = MR_ANNOTATION_OWN,
         .doc = "the node that an alias leads to"},
        {"millrace.io/strict-ports", .use = MR_ANNOTATION_OWN,
         .doc = "the ports whose authentication or authorizer is changing"},
        {"millrace.io/host", .use = MR_ANNOTATION_OWN,
         .doc = "the admitted host of the route that leads to a Service"},
        {"millrace.io/former-host", .use = MR_ANNOTATION_OWN,
         .doc = "that route's host before the last change"},
        {"millrace.io/closed", .use = MR_ANNOTATION_OWN,
         .doc = "marks a disruption budget that keeps drains waiting"},
        {"millrace.io/order", .use = MR_ANNOTATION_OWN,
         .doc = "when a node starts and stops, relative to the others"},
        {"millrace.io/removal-seconds", .use = MR_ANNOTATION_OWN,
         .doc = "how long a node may take to stop when it is removed"},
        {"millrace.io/stop-seconds", .use = MR_ANNOTATION_OWN,
         .doc = "how long a node may take to stop"},
        {"millrace.io/without-scc", .use = MR_ANNOTATION_OWN,
         .doc = "marks a node that has a fixed user, because its project has no SCC admission"},
        {"millrace.io/resolved-image", .use = MR_ANNOTATION_OWN,
         .doc = "the tag of an ImageStream that a node runs, and what it stood for"},
        {"millrace.io/owners", .use = MR_ANNOTATION_OWN,
         .doc = "an object's owners outside the API server"},
        {"millrace.io/build", .use = MR_ANNOTATION_OWN,
         .doc = "the workers that an image is built for"},
        {"millrace.io/build-record", .use = MR_ANNOTATION_OWN,
         .doc = "the revision and the image of a build"},
        {"millrace.io/generation", .use = MR_ANNOTATION_OWN,
         .doc = "the generation of the resource that an image was built for"},
        {"millrace.io/status-of", .use = MR_ANNOTATION_OWN,
         .doc = "the uid of the resource whose [status "
                "fields](strimzi.md#fields-that-strimzis-crds-lack) a "
                "ConfigMap keeps. The condition `StatusSaved` names its key, or says why it cannot "
                "be written, as above 1 MiB; procedures then wait. A running daemon repairs the "
                "ConfigMap. One that starts without it goes on as after a lost status, and so "
                "does a restored resource. A user, connector or the like has one only once it has "
                "needed an approval. For the others, a daemon without a state file forgets at a "
                "restart what it last applied"},
        {"millrace.io/installed-by", .use = MR_ANNOTATION_OWN,
         .doc = "marks a Deployment of the daemon that `packaging/deploy` installed"},
        {},
};
