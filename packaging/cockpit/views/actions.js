// Actions on nodes, connectors and hosts. Each says what will happen and asks first.

import { call, operationPath, pathOf } from "../lib/api.js";
import { interruptions } from "../model/verdict.js";
import { ask } from "../widgets/dialog.js";

/** @import { ClusterNode, Resource } from "../model/types.js" */

const DEFAULT_REASON = "by a user of Cockpit";
const STOP = "millrace.io/stop";

/** @type {(cluster: Resource, target: object) => (reason: string) => Promise<unknown>} */
const restart = (cluster, target) => reason =>
  call("POST", operationPath(cluster, "restarts"), { ...target, reason: reason || DEFAULT_REASON });

/** @type {(cluster: Resource, nodes: ClusterNode[]) => void} */
export const restartCluster = (cluster, nodes) => ask({
  title: `Restart all nodes of ${cluster.metadata.name}?`,
  text: "The nodes restart in turn, each when the safety rules allow it. The plan shows what they wait for." +
    interruptions(nodes),
  verb: "Restart",
  asksReason: true,
  act: restart(cluster, { cluster: `${cluster.kind}/${cluster.metadata.name}` }),
});

/** @type {(cluster: Resource, value: string | null) => () => Promise<unknown>} */
const setStop = (cluster, value) => () => call("PATCH", pathOf(cluster), { metadata: { annotations: { [STOP]: value } } });

/** @type {(cluster: Resource) => boolean} */
export const isAskedToStop = ({ metadata }) => metadata.annotations?.[STOP] === `${metadata.namespace}/${metadata.name}`;

/** @type {(cluster: Resource) => void} */
export const stopCluster = cluster => ask({
  title: `Stop all nodes of ${cluster.metadata.name}?`,
  text: "Clients lose the cluster until you start it again. Its data stays. Other procedures end first.",
  verb: "Stop the cluster",
  act: setStop(cluster, `${cluster.metadata.namespace}/${cluster.metadata.name}`),
});

/** @type {(cluster: Resource) => void} */
export const startCluster = cluster => ask({
  title: `Start ${cluster.metadata.name}?`,
  text: "Expired certificates are renewed, and all nodes start together.",
  verb: "Start the cluster",
  act: setStop(cluster, null),
});

/** @type {(cluster: Resource, node: ClusterNode) => void} */
export const restartNode = (cluster, node) => ask({
  title: `Restart ${node.name}?`,
  text: `The node restarts when the safety rules allow it. The plan shows what it waits for.${interruptions([node])}`,
  verb: "Restart",
  asksReason: true,
  act: restart(cluster, { node: node.name }),
});

/** A mirror's connectors have no resource. @type {(cluster: Resource, name: string, resource?: Resource) => void} */
export function restartConnector(cluster, name, resource) {
  const annotations = resource ? { "strimzi.io/restart": "includeTasks" }
    : { "strimzi.io/restart-connector": `${name}:includeTasks` };
  ask({
    title: `Restart ${name}?`,
    text: "The connector and its tasks restart. The workers keep running.",
    verb: "Restart",
    act: () => call("PATCH", pathOf(resource ?? cluster), { metadata: { annotations } }),
  });
}

/** @type {(cluster: Resource, node: string) => void} */
export const holdNode = (cluster, node) => ask({
  title: `Hold ${node}?`,
  text: "millrace does not start, stop or repair this node until you release it.",
  verb: "Hold",
  asksReason: true,
  act: reason => call("PUT", operationPath(cluster, "holds", node), { reason: reason || DEFAULT_REASON }),
});

/** @type {(cluster: Resource, node: string) => void} */
export const releaseNode = (cluster, node) => ask({
  title: `Release ${node}?`,
  text: "millrace manages this node again, and undoes changes that were made by hand.",
  verb: "Release",
  act: () => call("DELETE", operationPath(cluster, "holds", node)),
});

/** @type {(host: Resource, mode: object) => () => Promise<unknown>} */
const setMode = (host, mode) => () => call("PATCH", pathOf(host), { spec: { drain: null, maintenance: null, ...mode } });

/** Those of all clusters, as NAMESPACE/NODE. @type {(host: Resource) => string[]} */
const nodesOn = host => host.status?.nodes ?? [];

/** @type {(host: Resource) => void} */
export const maintainHost = host => ask({
  title: `Start maintenance of ${host.metadata.name}?`,
  text: `Its nodes stop when quorum and replicas allow, and keep their data: ${nodesOn(host).join(", ") || "none"}.`,
  verb: "Stop its nodes",
  act: setMode(host, { maintenance: true }),
});

/** @type {(host: Resource) => void} */
export const drainHost = host => ask({
  title: `Drain ${host.metadata.name}?`,
  text: "Each node moves to another host and starts empty, once other nodes have all its data. A node that fits " +
    "nowhere else stops and keeps its data. For a reboot, choose Maintain instead.",
  verb: "Drain",
  deletes: { name: host.metadata.name, losses: nodesOn(host).map(node => `The disks of ${node} on this host`) },
  act: setMode(host, { drain: true }),
});

/** @type {(host: Resource) => void} */
export const resumeHost = host => ask({
  title: `Resume ${host.metadata.name}?`,
  text: "Its stopped nodes start, and it takes new nodes again.",
  verb: "Resume",
  act: setMode(host, {}),
});
