// Follows the journal of a node on any host.

import { call, operationPath } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { decoded, number } from "../lib/format.js";
import { local, poll, set } from "../lib/live.js";
import { linkTo } from "../lib/route.js";
import { description } from "../model/sources.js";
import { card, chooser, loaded, note, searchBox } from "../widgets/parts.js";

/** @import { Content } from "../lib/dom.js" */
/** @import { ClusterNode, Resource } from "../model/types.js" */
/** @typedef {{ lines: { id: number, text: string }[], cursor?: string }} Log */

const LINES = 1000;

/** @type {(cluster: Resource, node: ClusterNode, last?: Log) => Promise<Log>} */
async function readMore(cluster, { name, host }, last) {
  let { lines, cursor } = last ?? { lines: [] };
  for (let read = 0; read < LINES;) {
    const from = cursor ? { after: cursor } : { lines: LINES };
    /** @type {{ lines?: string[], cursor?: string, more?: boolean, error?: string }} */
    const page = await call("POST", operationPath(cluster, "logs"), { node: name, host, ...from });
    if (page.error) throw new Error(page.error);
    const first = (lines.at(-1)?.id ?? 0) + 1;
    const added = (page.lines ?? []).map((line, i) => ({ id: first + i, text: decoded(line) }));
    lines = [...cursor ? lines : [], ...added].slice(-LINES);
    cursor = page.cursor || cursor;
    if (!page.more) return { lines, cursor };
    read += added.length || LINES;
  }
  return { lines }; // The page has fallen behind, so the next call starts at the end.
}

/** @type {(text: string) => string | false} */
const toneOf = text => /\b(ERROR|FATAL)\b/.test(text) ? "bad" : /\bWARN\b/.test(text) && "warn";

/** @type {(log: Log, query: string) => Content} */
function logLines({ lines }, query) {
  const found = lines.filter(line => line.text.toLowerCase().includes(query.toLowerCase()));
  if (found.length === 0) return note(query ? "No line matches the search." : "The node has logged nothing.");
  return h("div", { class: "log", role: "log", "aria-live": "off", "aria-label": "Log lines", tabindex: 0 },
    h("div", {}, found.map(({ id, text }) => h("div", { key: id, class: toneOf(text) }, text))));
}

/** @type {(cluster: Resource, name: string) => Content} */
export const logs = (cluster, name) => card("Logs", loaded(description(cluster), ({ nodes }) => {
  const node = nodes.find(one => one.name === name) ?? nodes[0];
  if (!node) return note("The cluster has no nodes.");
  const link = (/** @type {ClusterNode} */ one) => linkTo(cluster, "logs", one.name);
  const search = local("log search", () => ({ query: "" }));
  const log = poll(`${link(node)} ${node.host}`, (/** @type {Log | undefined} */ last) => readMore(cluster, node, last));
  return [
    h("div", { class: "row" },
      chooser("Node", link(node), nodes.map(one => ({ href: link(one), name: one.name }))),
      searchBox(`Search the last ${number(LINES)} lines`, search.query, query => set(search, { query }))),
    loaded(log, data => logLines(data, search.query)),
  ];
}));
