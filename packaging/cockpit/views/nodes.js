// The picture of a cluster: zones contain hosts, and hosts contain nodes.

import { listPath, operationPath } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { bytes, compareText } from "../lib/format.js";
import { pollList, pollPath } from "../lib/live.js";
import { linkTo } from "../lib/route.js";
import { diskUse } from "../model/disks.js";
import { condition, nodeVerdict, rolesOf } from "../model/verdict.js";
import { action, card, loaded, note, state } from "../widgets/parts.js";
import { drainHost, holdNode, maintainHost, releaseNode, restartNode, resumeHost } from "./actions.js";

/** @import { Content } from "../lib/dom.js" */
/** @import { Claim, ClusterNode, Resource } from "../model/types.js" */

/** @type {(claim: Claim, isOneOfSeveral: boolean) => Content} */
function disk(claim, isOneOfSeveral) {
  const use = diskUse(claim);
  if (!use) return note(`The use of ${claim.claim} is unknown.`);
  const share = use.used / use.size;
  const tone = share >= 0.9 ? "bad" : share >= 0.8 ? "warn" : "busy";
  return h("div", {},
    isOneOfSeveral && h("p", {}, claim.claim),
    h("div", { class: "row spread muted" }, h("span", {}, use.label), `${bytes(use.used)} of ${bytes(use.size)}`),
    h("progress", { value: share, class: tone, "aria-label": `Use of ${claim.claim}` }));
}

/** @type {(cluster: Resource, node: ClusterNode) => Content} */
function nodeTile(cluster, node) {
  const { name, storage = [] } = node;
  const verdict = nodeVerdict(node);
  /** @type {{ node: string, reason?: string }[]} */
  const holds = pollPath(operationPath(cluster, "holds")).data?.items ?? [];
  const hold = holds.find(one => one.node === name);
  return h("article", { key: name, class: `node ${verdict.tone}`, "aria-label": name },
    h("div", { class: "row spread" }, h("strong", {}, name), state(verdict)),
    h("div", { class: "tags" }, rolesOf(node).map(role => h("span", { class: role.leads && "leads" }, role.name))),
    verdict.reason && h("p", {}, verdict.reason),
    node.runBy && h("p", {}, `Run by ${node.runBy}`),
    hold && h("p", {}, state({ tone: "idle", label: "Held" }), " ", hold.reason),
    storage.map(claim => disk(claim, storage.length > 1)),
    h("div", { class: "row" },
      h("a", { href: linkTo(cluster, "logs", name), "aria-label": `Logs of ${name}` }, "Logs"),
      action("Restart", name, () => restartNode(cluster, node)),
      hold ? action("Release", name, () => releaseNode(cluster, name)) : action("Hold", name, () => holdNode(cluster, name))));
}

/** @type {(host: Resource) => Content} */
function hostHeader(host) {
  const { name } = host.metadata;
  const ready = condition(host.status, "Ready");
  const isOut = Boolean(host.spec?.drain || host.spec?.maintenance);
  const isDown = ready?.status === "False" && condition(host.status, "Drained")?.status !== "True";
  return [
    h("div", { class: "row spread" }, h("h3", {}, name), h("div", { class: "row" },
      !isOut && action("Maintain", name, () => maintainHost(host)),
      isOut ? action("Resume", name, () => resumeHost(host)) : action("Drain", name, () => drainHost(host)))),
    (isOut || isDown) &&
      h("p", {}, state({ tone: isDown ? "bad" : "idle", label: ready?.reason ?? "Unknown" }), " ", ready?.message),
  ];
}

/** @type {(cluster: Resource, name: string, header: Content, nodes: ClusterNode[]) => Content} */
const hostBox = (cluster, name, header, nodes) =>
  h("div", { key: name, class: "host", role: "group", "aria-label": name }, header,
    nodes.length === 0 ? note("No node of this cluster")
      : h("div", { class: "tiles" }, nodes.map(node => nodeTile(cluster, node))));

/** @type {(host: Resource) => string} */
const zoneOf = host => host.status?.zone ?? "";

/** @type {(cluster: Resource, nodes: ClusterNode[]) => Content} */
export const nodeMap = (cluster, nodes) => card("Nodes", loaded(pollList(listPath("hosts")), hosts => {
  const zones = [...new Set(hosts.map(zoneOf))].sort(compareText);
  const others = nodes.filter(node => !hosts.some(host => host.metadata.name === node.host));
  const elsewhere = hosts.length > 0 ? "Not on a known host" : "This host";
  /** @type {(host: Resource) => Content} */
  const box = host =>
    hostBox(cluster, host.metadata.name, hostHeader(host), nodes.filter(node => node.host === host.metadata.name));
  return [
    zones.length > 0 && h("div", { class: "zones" }, zones.map(zone => {
      const title = zone ? `Zone ${zone}` : "No zone";
      return h("div", { key: zone, role: "group", "aria-label": title },
        zones.some(Boolean) && h("p", { class: "zone" }, title),
        h("div", { class: "zones" }, hosts.filter(host => zoneOf(host) === zone).map(box)));
    })),
    others.length > 0 && hostBox(cluster, elsewhere, h("h3", {}, elsewhere), others),
  ];
}));
