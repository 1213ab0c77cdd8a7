// One topic: its partitions, its size, the groups that read it, and its newest messages.

import { h } from "../lib/dom.js";
import { bytes, count, time } from "../lib/format.js";
import { local, memo, set } from "../lib/live.js";
import { newestMessages } from "../model/messages.js";
import { fromKafka, verdicts } from "../model/sources.js";
import { topicVerdict } from "../model/verdict.js";
import { button, card, loaded, note, state } from "../widgets/parts.js";
import { table } from "../widgets/table.js";
import { groupTable } from "./groups.js";
import { rowTraffic } from "./traffic.js";

/** @import { Content } from "../lib/dom.js" */
/** @import { Live } from "../lib/live.js" */
/** @import { Message, Sample } from "../model/messages.js" */
/** @import { Resource } from "../model/types.js" */
/** @typedef {{ partition: number, leader?: number, replicas: number[], inSync: number[], start?: number, end?: number }} Part */

const LETTERS_SHOWN = 2000;

/** @type {(row: Part) => Content} */
function inSync(row) {
  const missing = row.replicas.filter(id => !row.inSync.includes(id));
  return [row.inSync.join(", "), " ", missing.length > 0 && state({ tone: "warn", label: `without ${missing.join(", ")}` })];
}

/** @type {(rows: Part[]) => Content} */
const partitionTable = rows => table("partitions", rows, row => String(row.partition), [
  { title: "Partition", value: row => String(row.partition) },
  { title: "Leader", value: row => `${row.leader ?? "None"}`, show: row => row.leader ?? state({ tone: "bad", label: "None" }) },
  { title: "Replicas on brokers", value: row => row.replicas.join(", ") },
  { title: "In sync on brokers", value: row => row.inSync.join(", "), show: inSync },
  { title: "First offset", value: row => row.start, isNumber: true },
  { title: "End offset", value: row => row.end, isNumber: true },
]);

/** A partial sum would look too small. @type {(cluster: Resource, name: string) => string | undefined} */
function size(cluster, name) {
  const { data, error } = fromKafka(cluster, ["log-dirs", "list"], name);
  if (error) return "size unknown";
  return data && `${bytes(data.reduce((sum, row) => sum + (row.usedBytes ?? 0), 0))} in all replicas that are online`;
}

/** @type {(text?: string | null, base64?: string) => Content} */
function payload(text, base64) {
  const shown = text ?? base64;
  if (typeof shown !== "string") return "–";
  return [
    base64 && note("Binary, as Base64:"),
    h("code", { class: "payload" }, shown.slice(0, LETTERS_SHOWN)),
    shown.length > LETTERS_SHOWN && note(`…and ${count(shown.length - LETTERS_SHOWN, "more character")}`),
  ];
}

/** @type {(rows: Message[]) => Content} */
const messageTable = rows => table("messages", rows, row => `${row.partition}/${row.offset}`, [
  { title: "Time", value: row => String(row.timestamp ?? 0), show: row => row.timestamp ? time(row.timestamp / 1000) : "–" },
  { title: "Partition", value: row => row.partition, isNumber: true },
  { title: "Offset", value: row => row.offset, isNumber: true },
  { title: "Key", value: row => row.key ?? undefined, show: row => payload(row.key, row.keyBase64) },
  { title: "Value", value: row => row.value ?? undefined, show: row => payload(row.value, row.valueBase64) },
], -1);

/** They are read once, so that they hold still. @type {(cluster: Resource, name: string, partitions: Part[]) => Content} */
function messages(cluster, name, partitions) {
  const view = local(`messages of ${name}`, () => ({ round: 0 }));
  const live = local(`messages of ${name} ${view.round}`, end => {
    /** @type {Live<Sample>} */
    const result = {};
    newestMessages(cluster, name, partitions, end).then(data => set(result, { data, error: data.problem }));
    return result;
  });
  return card("Newest messages",
    h("div", { class: "row spread" },
      note(live.data && `From the last ${count(live.data.depth, "offset")} of each partition.`),
      button("Read again", () => set(view, { round: view.round + 1 }))),
    loaded(live, ({ rows }) => messageTable(rows)));
}

/** @type {(cluster: Resource, name: string) => Content} */
function readers(cluster, name) {
  const { data, error } = fromKafka(cluster, ["groups", "list"]);
  const rows = memo(`readers of ${name}`, [data], () => data?.filter(group => group.topics.includes(name)));
  return card("Consumer groups", loaded({ data: rows, error }, groups => groupTable(cluster, groups)));
}

/** @type {(cluster: Resource, name: string) => Content} */
export function topicPage(cluster, name) {
  const partitions = fromKafka(cluster, ["topics", "describe"], name);
  const n = partitions.data?.length ?? 0;
  const states = verdicts(cluster).data;
  return [
    card(`Topic ${name}`,
      n > 0 && h("div", { class: "row" }, states && state(topicVerdict(states, name)),
        note([count(n, "partition"), size(cluster, name)].filter(Boolean).join(" · "))),
      loaded(partitions, partitionTable)),
    n > 0 && [rowTraffic(cluster, "topics", name), readers(cluster, name), messages(cluster, name, partitions.data ?? [])],
  ];
}
