// The KafkaRebalance resources of a cluster, with their proposals.

import { call, pathOf } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { bytes, count } from "../lib/format.js";
import { members } from "../model/sources.js";
import { condition } from "../model/verdict.js";
import { ask } from "../widgets/dialog.js";
import { action, card, note, state } from "../widgets/parts.js";

/** @import { Content } from "../lib/dom.js" */
/** @import { Resource, Verdict } from "../model/types.js" */

const MIB = 1024 * 1024;

/** @type {Record<string, Verdict & { verbs: string[] }>} */
const STATES = {
  PendingProposal: { tone: "busy", label: "Planning", verbs: [] },
  ProposalReady: { tone: "warn", label: "Needs approval", verbs: ["Approve", "Refresh"] },
  Rebalancing: { tone: "busy", label: "Rebalancing", verbs: ["Stop"] },
  Ready: { tone: "good", label: "Done", verbs: ["Refresh"] },
  Stopped: { tone: "idle", label: "Stopped", verbs: ["Refresh"] },
  NotReady: { tone: "bad", label: "Failed", verbs: ["Refresh"] },
};

/** @type {(rebalance: Resource) => string} */
function proposal({ status }) {
  const result = status?.optimizationResult;
  if (!result) return "";
  const replicas = (result.numReplicaMovements ?? 0) + (result.numIntraBrokerReplicaMovements ?? 0);
  const size = ((result.dataToMoveMB ?? 0) + (result.intraBrokerDataToMoveMB ?? 0)) * MIB;
  return `The proposal moves ${count(replicas, "replica")} (${bytes(size)}) and ` +
    `${count(result.numLeaderMovements ?? 0, "leader")}.`;
}

/** @type {(rebalance: Resource, verb: string) => void} */
function request(rebalance, verb) {
  const text = {
    Approve: proposal(rebalance),
    Stop: "Replicas that have moved stay where they are.",
    Refresh: "millrace makes a new proposal.",
  }[verb];
  // With the version, the daemon refuses to approve another proposal than the one that is shown.
  const resourceVersion = verb === "Approve" ? rebalance.metadata.resourceVersion : undefined;
  const metadata = { resourceVersion, annotations: { "strimzi.io/rebalance": verb.toLowerCase() } };
  const act = () => call("PATCH", pathOf(rebalance), { metadata });
  ask({ title: `${verb} ${rebalance.metadata.name}?`, text, verb, act });
}

/** @type {(rebalance: Resource) => Content} */
function entry(rebalance) {
  const { metadata: { name }, status } = rebalance;
  const current = STATES[status?.state] ?? { tone: "idle", label: status?.state, verbs: [] };
  return h("div", { key: name },
    h("div", { class: "row" }, h("strong", {}, name), state(current),
      current.verbs.map(verb => action(verb, name, () => request(rebalance, verb)))),
    h("p", {}, proposal(rebalance)),
    status?.state !== "ProposalReady" && note(condition(status, "Ready")?.message));
}

/** @type {(cluster: Resource) => Content} */
export function rebalances(cluster) {
  const all = members(cluster, "kafkarebalances").data?.filter(one => one.status?.state) ?? [];
  return all.length > 0 && card("Rebalances", all.map(entry));
}
