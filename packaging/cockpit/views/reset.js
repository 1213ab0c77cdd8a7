// Resets the offsets of a group, after a preview.

import { kafka } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { count } from "../lib/format.js";
import { local, set } from "../lib/live.js";
import { ask } from "../widgets/dialog.js";
import { choicesOf, form } from "../widgets/form.js";
import { button, card, note, notice } from "../widgets/parts.js";
import { table } from "../widgets/table.js";

/** @import { Content } from "../lib/dom.js" */
/** @import { Resource } from "../model/types.js" */
/** @import { Choices, Field } from "../widgets/form.js" */
/** @typedef {{ topic: string, partition: number, from?: number, to: number }} Change */
/** @typedef {{ command: string[], rows?: Change[], problem?: string, isDone?: boolean }} Attempt */

const POSITIONS = [
  ["earliest", "The oldest message"], ["latest", "The end"], ["time", "A time"],
  ["back", "Some messages back"], ["ahead", "Some messages ahead"], ["offset", "An offset"],
];

/** @type {(topics: string[], entered: Choices) => Field[]} */
function fields(topics, { to }) {
  const number = { type: "text", inputmode: "numeric", pattern: "\\d+", required: true };
  const time = { type: "datetime-local", step: 1, max: "9999-12-31T00:00", required: true };
  return [
    { name: "topic", label: "Topic", options: [["", "All of the group"], ...topics.map(name => [name])] },
    { name: "to", label: "Reset to", options: POSITIONS },
    ...to === "time" ? [{ name: "time", label: "Time", hint: "In the time zone of this browser", input: time }] : [],
    ...to === "back" || to === "ahead" ? [{ name: "number", label: "Messages in each partition", input: number }] : [],
    ...to === "offset" ? [{ name: "number", label: "Offset in each partition", input: number }] : [],
  ];
}

/** @type {(choices: Choices) => string[]} */
function commandOf({ topic, to, time, number }) {
  const position = to === "time" ? new Date(time).toISOString().replace(".000", "")
    : { back: `-${number}`, ahead: `+${number}`, offset: number }[to] ?? to;
  return ["groups", "reset", "--to", position, ...topic ? ["--topic", topic] : []];
}

/** @type {(rows: Change[]) => string} */
function effect(rows) {
  const sum = (/** @type {number} */ sign) => rows.reduce((n, { from, to }) => n + Math.max(0, sign * (to - (from ?? to))), 0);
  const fresh = rows.filter(row => row.from === undefined).length;
  return `The group reads ${count(sum(-1), "offset")} again and skips ${count(sum(1), "offset")}.` +
    (fresh > 0 ? ` It also gets its first commit in ${count(fresh, "partition")}.` : "");
}

/** @type {(cluster: Resource, group: string, attempt: Attempt) => void} */
const confirm = (cluster, group, attempt) => ask({
  title: `Reset the offsets of ${group}?`,
  text: `${effect(attempt.rows ?? [])} The offsets are worked out again now, so newer messages count too.`,
  verb: "Reset",
  act: async () => {
    const { rows, problem } = await kafka(cluster, [...attempt.command, "--yes"], group);
    if (problem) throw new Error(problem);
    set(attempt, { rows, isDone: true });
  },
});

/** @type {(cluster: Resource, group: string, attempt: Attempt) => Content} */
function outcome(cluster, group, attempt) {
  const { rows, problem, isDone } = attempt;
  if (problem) return notice("bad", "The offsets cannot be reset", problem);
  if (!rows) return note("Loading…");
  return [
    notice(isDone ? "good" : "idle", isDone ? "The offsets are reset" : "Nothing has changed yet", effect(rows)),
    table("new offsets", rows, row => `${row.topic}/${row.partition}`, [
      { title: "Topic", value: row => row.topic },
      { title: "Partition", value: row => row.partition, isNumber: true },
      { title: "From", value: row => row.from, isNumber: true },
      { title: "To", value: row => row.to, isNumber: true },
    ]),
    !isDone && h("p", {}, button("Reset", () => confirm(cluster, group, attempt), { class: "primary" })),
  ];
}

/** @type {(cluster: Resource, group: string, topics: string[]) => Content} */
export function offsetReset(cluster, group, topics) {
  const state = local(`reset of ${group}`, () => /** @type {{ entered: Choices, attempt?: Attempt }} */ ({ entered: {} }));
  const choices = () => choicesOf(fields(topics, state.entered), state.entered);
  const change = (/** @type {Choices} */ part) => set(state, { entered: { ...state.entered, ...part }, attempt: undefined });
  const preview = async () => {
    /** @type {Attempt} */
    const attempt = { command: commandOf(choices()) };
    set(state, { attempt });
    set(attempt, await kafka(cluster, attempt.command, group));
  };
  return card("Reset offsets",
    note("Stop the group's consumers first."),
    form(fields(topics, state.entered), choices(), change, preview, h("button", {}, "Preview")),
    h("div", { class: "stack", "aria-live": "polite" }, state.attempt && outcome(cluster, group, state.attempt)));
}
