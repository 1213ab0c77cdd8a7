// A small chart of one value over time, from zero to its peak.

import { h } from "../lib/dom.js";
import { duration } from "../lib/format.js";
import { curves } from "../model/curves.js";

/** @import { Content } from "../lib/dom.js" */
/** @import { Point } from "../model/curves.js" */

/** @type {(title: string, points: Point[], intervalSeconds: number, format: (value: number) => string) => Content} */
export function chart(title, points, intervalSeconds, format) {
  const { lines, peak, seconds } = curves(points, intervalSeconds);
  const now = points.at(-1)?.value;
  return h("figure", { class: "chart", "aria-label": title },
    h("figcaption", { class: "row spread" }, h("span", {}, title), h("strong", {}, now === undefined ? "–" : format(now))),
    h("div", { class: "axis muted", "aria-hidden": "true" }, h("small", {}, peak > 0 ? format(peak) : ""), h("small", {}, "0")),
    h("svg", { "viewBox": "0 -4 100 108", "preserveAspectRatio": "none", "aria-hidden": "true" }, lines.map(line => [
      h("polygon", { points: `${line[0][0]},100 ${line.join(" ")} ${line.at(-1)?.[0]},100` }),
      h("polyline", { points: `${line[0]} ${line.join(" ")}` }),
    ])),
    h("div", { class: "row spread times muted", "aria-hidden": "true" },
      h("small", {}, `${duration(seconds)} ago`), h("small", {}, "now")),
    h("small", { class: "muted" }, lines.length > 0 ? `Peak ${format(peak)} in ${duration(seconds)}` : "No reading yet"));
}
