// What the daemon does next, what it waits for, and the progress of long work.

import { viewPath } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { capitalized } from "../lib/format.js";
import { pollPath } from "../lib/live.js";
import { card, loaded, note, notice, state } from "../widgets/parts.js";

/** @import { Content } from "../lib/dom.js" */
/** @import { Description, PlanLine, Resource } from "../model/types.js" */
/** @typedef {{ message?: string, bytesDone?: number, bytesTotal?: number }} Progress */

/** @type {(text: string) => Content} */
const wait = text => h("p", {}, state({ tone: "idle", label: "Waits:" }), " ", text);

/** @type {(lines: PlanLine[]) => Content} */
export const planLines = lines => lines.length > 0 && h("dl", {}, lines.map(({ verb, text, waits }) => [
  h("dt", {}, h("strong", {}, capitalized(verb))),
  h("dd", {}, text, waits.map(wait)),
]));

/** @type {(progress: Progress) => Content} */
const progressBar = ({ message, bytesDone = 0, bytesTotal = 0 }) => h("div", {},
  h("p", {}, state({ tone: "busy", label: "In progress:" }), " ", message),
  bytesTotal > 0 && h("progress", { class: "busy", value: bytesDone / bytesTotal, "aria-label": "Data moved" }));

/** @type {(cluster: Resource, description: Description) => Content} */
export const pendingPlan = (cluster, { summary, status }) => card("Plan",
  loaded(pollPath(viewPath(cluster, "plan")), (/** @type {{ error?: string, waits: string[] }} */ { error, waits }) => {
    /** @type {Progress | undefined} */
    const progress = status?.procedure?.progress;
    if (!error && !progress && summary.length + waits.length === 0) return note("Nothing to do.");
    return [
      error && notice("bad", "There is no current plan", error),
      progress && progressBar(progress),
      planLines(summary),
      waits.filter(text => text !== progress?.message).map(wait),
    ];
  }));
