// The state of a resource or node in a word, with its reason. Pure.

import { capitalized } from "../lib/format.js";

/** @import { ClusterNode, Condition, Description, Status, Verdict } from "./types.js" */

/** @type {(status: Status | undefined, type: string) => Condition | undefined} */
export const condition = (status, type) => status?.conditions?.find(one => one.type === type);

/** @type {(status?: Status) => Condition[]} */
export const warningsOf = status => status?.conditions?.filter(one => one.type === "Warning") ?? [];

/** @type {(status?: Status) => Verdict} */
export function resourceVerdict(status) {
  const ready = condition(status, "Ready");
  const paused = condition(status, "ReconciliationPaused");
  if (paused?.status === "True") return { tone: "idle", label: "Paused", reason: paused.message };
  if (!ready) return { tone: "idle", label: "Not checked yet" };
  if (ready.status === "True") return { tone: "good", label: "Ready" };
  return { tone: "bad", label: "Not ready", reason: ready.message };
}

/** @type {(node: ClusterNode) => Verdict} */
export function nodeVerdict({ ready, state, waits, message }) {
  if (ready) return { tone: "good", label: "Ready" };
  if (state === "running") return { tone: "warn", label: "Not ready", reason: waits };
  // The last message of a process outlasts it.
  const reason = [message, waits].find(text => text && text !== "running" && text !== `is ${state}`);
  return { tone: state.endsWith("ing") ? "busy" : "bad", label: capitalized(state), reason };
}

/** @type {(description: Description) => Verdict} */
export function clusterVerdict({ status, nodes, error, survival }) {
  const verdict = resourceVerdict(status);
  const change = condition(status, "Reconciling");
  const unready = nodes.filter(node => !node.ready).map(node => node.name);
  if (error) return { tone: "bad", label: "Error", reason: error };
  if (verdict.tone !== "good") return verdict;
  if (change?.status === "True") return { tone: "busy", label: "Changing", reason: `${change.reason}: ${change.message}` };
  if (unready.length > 0) return { tone: "warn", label: "Degraded", reason: `Not ready: ${unready.join(", ")}.` };
  return { ...verdict, reason: `All nodes are ready.${survival ? ` ${capitalized(survival)}.` : ""}` };
}

/** @type {(node: ClusterNode) => { name: string, leads?: boolean }[]} */
export function rolesOf({ role, duties = [], leads, state }) {
  const isLeader = leads && state === "running";
  if (role === "zookeeper") return [{ name: isLeader ? "ZooKeeper leader" : "ZooKeeper", leads: isLeader }];
  if (role !== "kafka") return [{ name: capitalized(role) }];
  const broker = duties.includes("data") ? [{ name: "Broker" }] : [];
  if (isLeader) return [...broker, { name: "Active controller", leads: true }];
  return duties.includes("quorum") ? [...broker, { name: "Controller" }] : broker;
}
