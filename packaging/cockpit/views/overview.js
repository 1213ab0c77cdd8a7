// The first tab: approvals, warnings, long work, nodes, plan, traffic, events and how to connect.

import { h } from "../lib/dom.js";
import { time } from "../lib/format.js";
import { local, set } from "../lib/live.js";
import { description } from "../model/sources.js";
import { warningsOf } from "../model/verdict.js";
import { button, card, loaded, note, notice, state } from "../widgets/parts.js";
import { approvals } from "./approvals.js";
import { nodeMap } from "./nodes.js";
import { pendingPlan } from "./plan.js";
import { longWork } from "./procedures.js";
import { rebalances } from "./rebalances.js";
import { clusterTraffic } from "./traffic.js";

/** @import { Content } from "../lib/dom.js" */
/** @import { ClusterEvent, Resource } from "../model/types.js" */

const EVENTS_SHOWN = 5;

/** @type {(all: ClusterEvent[]) => Content} */
function events(all) {
  const view = local("events", () => ({ showsAll: false }));
  const shown = all.slice(view.showsAll ? 0 : -EVENTS_SHOWN).reverse();
  const toggle = () => set(view, { showsAll: !view.showsAll });
  return card("Events",
    all.length === 0 && note("Nothing has happened since the daemon started."),
    h("dl", {}, shown.map(({ type, reason, message, count = 1, time: at }) => [
      h("dt", { class: "muted" }, time(at)),
      h("dd", {}, type === "Warning" ? state({ tone: "warn", label: reason }) : h("strong", {}, reason), " ", message,
        count > 1 && ` (${count} times)`),
    ])),
    all.length > EVENTS_SHOWN &&
      h("p", {}, button(view.showsAll ? "Show fewer" : `Show all ${all.length}`, toggle, { class: "link" })));
}

/** @type {(listener?: { tls?: boolean, authentication?: { type: string } }) => string} */
function security(listener) {
  const type = listener?.authentication?.type;
  const login = type === "tls" ? "client certificate" : type?.toUpperCase() ?? "no authentication";
  return listener ? `${listener.tls ? "TLS" : "No encryption"}, ${login}` : "Being removed";
}

/** @type {(cluster: Resource) => Content} */
function connecting({ metadata, spec, status }) {
  /** @type {{ name: string, bootstrapServers?: string }[]} */
  const listeners = status?.listeners ?? [];
  /** @type {{ name: string, tls: boolean }[]} */
  const wanted = spec?.kafka?.listeners ?? [];
  return card("How to connect",
    listeners.length === 0 && !status?.url && note("It has no address for clients."),
    h("dl", {},
      status?.url && [h("dt", {}, "HTTP API"), h("dd", {}, h("code", {}, status.url))],
      listeners.map(({ name, bootstrapServers }) => [
        h("dt", {}, h("strong", {}, name)),
        h("dd", {}, h("code", {}, bootstrapServers), note(security(wanted.find(one => one.name === name)))),
      ])),
    wanted.some(listener => listener.tls) && [
      note("This command saves the certificate of the cluster's CA:"),
      h("pre", {}, `millctl secret get ${metadata.name}-cluster-ca-cert -n ${metadata.namespace} -o ./ca`),
    ]);
}

/** @type {(cluster: Resource) => Content} */
export const overview = cluster => loaded(description(cluster), data => [
  approvals(cluster, data),
  warningsOf(data.status).filter(({ reason }) => reason !== "ApprovalNeeded")
    .map(({ reason, message }) => notice("warn", reason ?? "Warning", message)),
  longWork(cluster, data),
  nodeMap(cluster, data.nodes),
  pendingPlan(cluster, data),
  cluster.kind === "Kafka" && [rebalances(cluster), clusterTraffic(cluster)],
  h("div", { class: "columns" }, events(data.events), connecting(cluster)),
]);
