// The words and colours for what the daemon says of a cluster, resource or node. The page judges nothing itself. Pure.

import { capitalized } from "../lib/format.js";

/** @import { ClusterNode, Condition, Description, Status, Tone, Verdict, Verdicts } from "./types.js" */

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
  if (ready.reason === "Stopped") return { tone: "idle", label: "Stopped", reason: ready.message };
  return { tone: "bad", label: "Not ready", reason: ready.message };
}

/** @type {(node: ClusterNode) => Verdict} */
export function nodeVerdict({ ready, state, waits, message, staysDown }) {
  if (staysDown && state === "stopped") return { tone: "idle", label: "Stopped" };
  if (ready) return { tone: "good", label: "Ready" };
  if (state === "running") return { tone: "warn", label: "Not ready", reason: waits };
  // The last message of a process outlasts it.
  const reason = [message, waits].find(text => text && text !== "running" && text !== `is ${state}`);
  return { tone: state.endsWith("ing") ? "busy" : "bad", label: capitalized(state), reason };
}

/** @type {Record<string, Tone>} */
const TONES = {
  Offline: "bad", WritesRefused: "bad", Failed: "bad", Unknown: "warn", RedundancyLost: "warn", WaitingForYou: "warn",
  Changing: "busy", Healthy: "good", Stopped: "idle",
};

/** A state of the daemon's verdict: "WritesRefused" becomes "Writes refused". @type {(state: string) => Verdict} */
export const shownState = state =>
  ({ tone: TONES[state] ?? "warn", label: state.replace(/\B[A-Z]/g, letter => ` ${letter.toLowerCase()}`) });

/** @type {(description: Description) => Verdict} */
export function clusterVerdict({ status, survival }) {
  if (!status?.verdict) return { tone: "idle", label: "Not checked yet" };
  const { state, message } = status.verdict;
  if (state !== "Healthy") return { ...shownState(state), reason: message };
  return { ...shownState(state), reason: [message, survival].flatMap(text => text ? `${capitalized(text)}.` : []).join(" ") };
}

/** The verdict's details, unless a warning or a procedure shows them. @type {(description: Description) => string | undefined} */
export function verdictDetails({ status, procedures = [] }) {
  const details = status?.verdict?.details;
  const shown = [...warningsOf(status), ...procedures];
  return details && shown.some(({ message }) => message?.includes(details)) ? undefined : details;
}

/** @type {(verdicts: Verdicts, name: string) => Verdict} */
export const topicVerdict = ({ entities, others }, name) => shownState(Object.hasOwn(entities, name) ? entities[name] : others);

/** @type {(node: ClusterNode) => { name: string, leads?: boolean }[]} */
export function rolesOf({ role, duties = [], leads, state }) {
  const isLeader = leads && state === "running";
  if (role === "zookeeper") return [{ name: isLeader ? "ZooKeeper leader" : "ZooKeeper", leads: isLeader }];
  if (role !== "kafka") return [{ name: capitalized(role) }];
  const broker = duties.includes("data") ? [{ name: "Broker" }] : [];
  if (isLeader) return [...broker, { name: "Active controller", leads: true }];
  return duties.includes("quorum") ? [...broker, { name: "Controller" }] : broker;
}

/** What clients lose when these nodes restart, in sentences. @type {(nodes: ClusterNode[]) => string} */
export const interruptions = nodes => nodes.filter(node => node.interrupts).slice(0, 3)
  .map(node => ` While ${node.name} is down, ${node.interrupts}.`).join("");
