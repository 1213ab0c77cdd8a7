// Charts of the daemon's traffic readings, for a cluster, a topic or a group. The daemon reads only while somebody asks.

import { call, viewPath } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { bytes, duration, number } from "../lib/format.js";
import { local, poll } from "../lib/live.js";
import { chart } from "../widgets/chart.js";
import { card, loaded, note, state } from "../widgets/parts.js";

/** @import { Content } from "../lib/dom.js" */
/** @import { Live } from "../lib/live.js" */
/** @import { Resource } from "../model/types.js" */
/** @typedef {Record<string, any>} Row */
/**
 * @typedef {{ intervalSeconds: number, time?: number, pending?: string, problem?: string, history?: Row[], brokers?: Row[],
 *   topics?: Row[], groups?: Row[] }} Traffic
 */

const POLL_MS = 2500;
const READINGS_KEPT = 120;

/** @type {Record<string, [string, (value: number) => string]>} */
const CHARTS = {
  bytesPerSecond: ["Written", value => `${bytes(value)}/s`],
  messagesPerSecond: ["Messages", value => `${number(Number(value.toFixed(value < 10 ? 1 : 0)))}/s`],
  lag: ["Lag", number],
  size: ["Size", bytes],
};

/** @type {(traffic: Traffic, history: Row[], fields: string[]) => Content} */
const charts = ({ intervalSeconds, problem }, history, fields) => [
  problem && h("p", {}, state({ tone: "warn", label: "Incomplete:" }), " ", problem),
  h("div", { class: "charts" }, fields.map(field =>
    chart(CHARTS[field][0], history.map(row => ({ time: row.time, value: row[field] })), intervalSeconds, CHARTS[field][1]))),
];

/** @type {(cluster: Resource) => Live<Traffic>} */
export function trafficOf(cluster) {
  const path = viewPath(cluster, "traffic");
  return poll(path, () => call("GET", path), POLL_MS);
}

/** @type {(cluster: Resource, view: (traffic: Traffic) => Content) => Content} */
const trafficCard = (cluster, view) => card("Traffic", loaded(trafficOf(cluster), view));

/** @type {(cluster: Resource) => Content} */
export const clusterTraffic = cluster => trafficCard(cluster, traffic => [
  charts(traffic, traffic.history ?? [], Object.keys(CHARTS)),
  traffic.brokers?.map(({ id, secondsUntilFull }) => secondsUntilFull !== undefined &&
    note(`At this rate, a disk of broker ${id} is full in ${duration(secondsUntilFull)}.`)),
]);

/** The daemon keeps no history of one row. @type {(cluster: Resource, list: "topics" | "groups", name: string) => Content} */
export const rowTraffic = (cluster, list, name) => trafficCard(cluster, traffic => {
  const history = local(`traffic of ${list} ${name}`, () => /** @type {Row[]} */ ([]));
  const row = traffic[list]?.find(one => one.name === name);
  if (traffic.time && traffic.time !== history.at(-1)?.time) history.push({ ...row, time: traffic.time });
  if (history.length > READINGS_KEPT) history.shift();
  return [
    charts(traffic, history, list === "groups" ? ["lag"] : ["bytesPerSecond", "messagesPerSecond", "size"]),
    traffic.time && !row && note(`The last reading does not have it. It lists at most 500 ${list}.`),
  ];
});
