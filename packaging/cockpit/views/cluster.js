// One cluster: its verdict, and the tabs below it.

import { h } from "../lib/dom.js";
import { count } from "../lib/format.js";
import { keyOf, linkTo } from "../lib/route.js";
import { description } from "../model/sources.js";
import { clusterVerdict, verdictDetails, warningsOf } from "../model/verdict.js";
import { button, note, state } from "../widgets/parts.js";
import { isAskedToStop, restartCluster, startCluster, stopCluster } from "./actions.js";
import { connectors } from "./connectors.js";
import { editor } from "./editor.js";
import { groups } from "./groups.js";
import { logs } from "./logs.js";
import { newClusterLink } from "./new-cluster.js";
import { overview } from "./overview.js";
import { topics } from "./topics.js";
import { users } from "./users.js";

/** @import { Content } from "../lib/dom.js" */
/** @import { Route } from "../lib/route.js" */
/** @import { Resource, Verdict } from "../model/types.js" */

/** @type {{ id: string, title: string, view: (cluster: Resource, item: string) => Content, kinds?: string[] }[]} */
const TABS = [
  { id: "overview", title: "Overview", view: overview },
  { id: "topics", title: "Topics", view: topics, kinds: ["Kafka"] },
  { id: "groups", title: "Consumer groups", view: groups, kinds: ["Kafka"] },
  { id: "users", title: "Users", view: users, kinds: ["Kafka"] },
  { id: "connectors", title: "Connectors", view: connectors, kinds: ["KafkaConnect", "KafkaMirrorMaker2"] },
  { id: "logs", title: "Logs", view: logs },
  { id: "spec", title: "Spec", view: editor },
];

/** @type {(cluster: Resource, title: Content) => Content} */
export function headline(cluster, title) {
  const { data, error } = description(cluster);
  /** @type {Verdict} */
  const verdict = data ? clusterVerdict(data) : { tone: "idle", label: error ? "Unknown" : "Loading…", reason: error };
  const details = data && verdictDetails(data);
  const warnings = warningsOf(data?.status).length;
  const facts = [
    `${cluster.kind} ${cluster.status?.kafkaVersion ?? ""}`,
    `namespace ${cluster.metadata.namespace}`,
    data && `${data.nodes.filter(node => node.ready).length} of ${count(data.nodes.length, "node")} ready`,
    cluster.metadata.deletionTimestamp && "being deleted",
  ];
  return h("div", { class: "headline", role: "status" },
    h("div", { class: "row" }, title, state(verdict),
      warnings > 0 && state({ tone: "warn", label: count(warnings, "warning") })),
    h("p", {}, verdict.reason),
    details && note(details),
    note(facts.filter(Boolean).join(" · ")));
}

/** @type {(cluster: Resource, route: Route, hasOthers: boolean) => Content} */
export function clusterPage(cluster, route, hasOthers) {
  const tabs = TABS.filter(tab => tab.kinds?.includes(cluster.kind) ?? true);
  const current = tabs.find(tab => tab.id === route.tab) ?? tabs[0];
  return [
    h("header", {},
      hasOthers && h("p", {}, h("a", { href: "#/" }, "‹ All clusters")),
      h("div", { class: "row spread" },
        headline(cluster, h("h1", {}, cluster.metadata.name)),
        !hasOthers && newClusterLink(),
        button("Rolling restart", () => restartCluster(cluster, description(cluster).data?.nodes ?? [])),
        cluster.kind === "Kafka" && (isAskedToStop(cluster) ? button("Start cluster", () => startCluster(cluster))
          : button("Stop cluster", () => stopCluster(cluster)))),
      h("nav", { "aria-label": "Views of the cluster" }, tabs.map(tab =>
        h("a", { href: linkTo(cluster, tab.id), "aria-current": tab === current && "page" }, tab.title)))),
    h("div", { key: `${keyOf(cluster)} ${current.id}`, class: "content" }, current.view(cluster, route.item)),
  ];
}
