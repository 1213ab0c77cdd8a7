// What a new spec can lose. The daemon's list counts. But it may not see Kafka, and it does not tell what deleteClaim
// does later. So the rules here add the kinds of loss that it does not name. A doubtful case counts as a loss. Pure.

/** @import { ClusterNode, Preview, Resource } from "./types.js" */
/** @typedef {Record<string, any>} Spec */
/** @typedef {{ reason?: string, message: string }} Loss  `reason` is the daemon's name for its kind. */

const RETENTION = /^(log\.|offsets\.)?(local\.)?retention\.(ms|minutes|hours|bytes)$/;
const CLEANUP = /^(log\.)?cleanup\.policy$|^remote\.log\.delete\.on\.disable$/;

/** @type {(value: unknown) => number} NaN if the value is not set. */
const limit = value => Number(value) === -1 ? Infinity : Number(value ?? NaN);

/** @type {(message: string) => Loss} */
const copies = message => ({ reason: "Copies", message });

/** @type {(what: string, before?: Spec, after?: Spec) => Loss[]} */
const byOptions = (what, before, after) => Object.keys({ ...before, ...after }).flatMap(key => {
  const [from, to] = [before?.[key], after?.[key]];
  const keepsMore = limit(to) === Infinity || limit(to) >= limit(from);
  if (String(from) === String(to) || !(CLEANUP.test(key) || (RETENTION.test(key) && !keepsMore))) return [];
  const message = `Old messages of ${what}, because ${key} changes from ${from ?? "its default"} to ${to ?? "its default"}`;
  return [{ reason: "Messages", message }];
});

/** @type {(pool?: Spec) => Spec[]} */
const volumesOf = pool => pool?.storage?.volumes ?? (pool?.storage ? [pool.storage] : []);

/** @type {(nodes: ClusterNode[], before?: Spec, after?: Spec) => Loss[]} */
function byStorage(nodes, before, after) {
  const fewer = (before?.replicas ?? 0) - (after?.replicas ?? 0);
  const names = nodes.map(node => node.name).join(", ");
  if (nodes.length === 0) return [];
  return volumesOf(before).flatMap(volume => {
    const next = volumesOf(after).find(other => other.id === volume.id);
    const disk = volume.id === undefined ? "The disk" : `Disk ${volume.id}`;
    if (!volume.deleteClaim && !next?.deleteClaim && volume.type !== "ephemeral") return [];
    if (!next) return [copies(`${disk} of ${names}`)];
    if (fewer > 0) return [copies(`${disk} of ${fewer} of the nodes ${names}`)];
    return next.deleteClaim && !volume.deleteClaim ? [{ message: `${disk} of ${names}, whenever such a node is removed` }] : [];
  });
}

/** @type {(resource: Resource, after: Spec, nodes: ClusterNode[]) => Loss[]} */
function bySpec({ kind, metadata: { name, labels }, spec: before = {} }, after, nodes) {
  const group = (/** @type {string} */ prefix) => nodes.filter(node => node.name.replace(/-\d+$/, "") === prefix);
  if (kind === "KafkaNodePool") return byStorage(group(`${labels?.["strimzi.io/cluster"]}-${name}`), before, after);
  if (kind === "KafkaTopic") {
    const topic = `the topic ${before.topicName ?? name}`;
    const mayShrink = after.replicas < (before.replicas ?? Infinity);
    return [
      ...byOptions(topic, before.config, after.config),
      ...mayShrink ? [copies(`All but ${after.replicas} of the replicas of ${topic}`)] : [],
    ];
  }
  return [
    ...byOptions(`the topics of ${name}`, before.kafka?.config, after.kafka?.config),
    ...["kafka", "zookeeper"].flatMap(part => byStorage(group(`${name}-${part}`), before[part], after[part])),
  ];
}

/** @type {(plans: Preview[]) => string[]} */
export const statedLosses = plans => plans.flatMap(plan => plan.losses ?? []).map(loss => loss.message);

/** @type {(resource: Resource, after: Spec, plans: Preview[], nodes: ClusterNode[]) => string[]} */
export function lossesOf(resource, after, plans, nodes) {
  const removals = plans.flatMap(plan => plan.steps)
    .filter(step => step.verb === "remove" && /^(volume|persistentVolumeClaim|topic) /.test(step.subject))
    .map(step => copies(`The ${step.subject}`));
  const others = [...removals, ...bySpec(resource, after, nodes)]
    .filter(({ reason }) => !plans.some(plan => plan.losses?.some(loss => loss.reason === reason)));
  return [...statedLosses(plans), ...others.map(loss => loss.message)];
}
