// A cluster's long work: its phases, its way back and what it holds up.

import { call, pathOf } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { capitalized } from "../lib/format.js";
import { PROCEDURE_ANNOTATION, choices } from "../model/procedures.js";
import { ask } from "../widgets/dialog.js";
import { button, card, note, state } from "../widgets/parts.js";

/** @import { Content } from "../lib/dom.js" */
/** @import { Choice } from "../model/procedures.js" */
/** @import { Description, Procedure, Resource, Verdict } from "../model/types.js" */

/** @type {(procedure: Procedure) => Verdict} */
function stateOf({ isPaused, isUndoing, awaitsFinish }) {
  if (isPaused) return { tone: "idle", label: "Paused" };
  if (isUndoing) return { tone: "busy", label: "Being undone" };
  return awaitsFinish ? { tone: "warn", label: "Waits for its finish" } : { tone: "busy", label: "In progress" };
}

/** @type {(label: string, text: Content) => Content} */
const row = (label, text) => text && [h("dt", { class: "muted" }, label), h("dd", {}, text)];

/** @type {(procedure: Procedure) => Content} */
function entry(procedure) {
  const { kind, title, phase, phases, message, isUndoing, needsFinish, awaitsFinish, noWayBack, holdsUp = [] } = procedure;
  return h("div", { key: kind, class: "stack" },
    h("div", { class: "row" }, h("strong", {}, capitalized(title)), state(stateOf(procedure))),
    h("div", { class: "tags" }, phases.map(name => h("span", { "aria-current": name === phase && "step" }, name))),
    h("dl", {},
      row("Now", message && capitalized(message)),
      row("Finish", needsFinish && !awaitsFinish && "It will wait for you before its last step"),
      noWayBack ? row("No undo", capitalized(noWayBack)) : row("Undo", !isUndoing && "It can still be undone"),
      row("Holds up", capitalized(holdsUp.join(", ")))));
}

/** @type {(cluster: Resource, choice: Choice) => void} */
const request = (cluster, { verb, value, text }) => ask({
  title: `${verb} the procedures of ${cluster.metadata.name}?`,
  text,
  verb,
  act: () => call("PATCH", pathOf(cluster), { metadata: { annotations: { [PROCEDURE_ANNOTATION]: value } } }),
});

/** @type {(cluster: Resource, description: Description) => Content} */
export function longWork(cluster, { procedures = [] }) {
  const asked = cluster.metadata.annotations?.[PROCEDURE_ANNOTATION];
  return (asked || procedures.length > 0) && card("Procedures",
    procedures.map(entry),
    procedures.length === 0 && note(`Nothing is under way. The annotation ${PROCEDURE_ANNOTATION} is ${asked}.`),
    h("div", { class: "row" }, choices(procedures, asked).map(choice => button(choice.verb, () => request(cluster, choice)))));
}
