// Small elements that all views use.

import { h } from "../lib/dom.js";

/** @import { Content, Item, Props } from "../lib/dom.js" */
/** @import { Live } from "../lib/live.js" */
/** @import { Tone, Verdict } from "../model/types.js" */

/** @type {(label: string, onclick: () => unknown, props?: Props) => Item} */
export const button = (label, onclick, props) => h("button", { type: "button", onclick, ...props }, label);

/** A screen reader also hears its subject. @type {(label: string, subject: string, act: () => unknown) => Item} */
export const action = (label, subject, act) => button(label, act, { class: "link", "aria-label": `${label} ${subject}` });

/** @type {(title: string, ...content: Content[]) => Item} */
export const card = (title, ...content) =>
  h("section", { class: "card", "aria-label": title }, h("h2", {}, title), content);

/** @type {(...content: Content[]) => Item} */
export const note = (...content) => h("p", { class: "muted" }, content);

/** @type {(lines: Content[]) => Content} */
export const list = lines => lines.length > 0 && h("ul", {}, lines.map(line => h("li", {}, line)));

/** @type {(verdict: Verdict) => Item} */
export const state = ({ tone, label }) => h("span", { class: `state ${tone}` }, label);

/** @type {(verdict: Verdict) => Content} */
export const explained = verdict => [state(verdict), verdict.tone === "bad" && note(verdict.reason)];

/** @type {(tone: Tone, title: string, ...content: Content[]) => Item} */
export const notice = (tone, title, ...content) =>
  h("div", { class: `notice ${tone}`, role: tone === "bad" ? "alert" : "status" }, state({ tone, label: title }),
    h("div", {}, content));

/** Fills the page when there is nothing else to show. @type {(title: string, ...content: Content[]) => Item} */
export const blank = (title, ...content) => h("div", { class: "blank", role: "alert" }, h("h1", {}, title), content);

/** @type {<T>(live: Live<T>, view: (data: T) => Content) => Content} */
export const loaded = ({ data, error }, view) => [
  error && notice("bad", data ? "This list may be incomplete" : "This cannot be read", error),
  data ? view(data) : !error && note("Loading…"),
];

/** A menu of addresses. @type {(label: string, current: string, options: { href: string, name: string }[]) => Item} */
export const chooser = (label, current, options) =>
  h("select", { "aria-label": label, value: current, onchange: event => { location.hash = event.target.value; } },
    options.map(({ href, name }) => h("option", { key: href, value: href }, name)));

/** @type {(label: string, value: string, change: (text: string) => void) => Item} */
export const searchBox = (label, value, change) =>
  h("input", { type: "search", "aria-label": label, placeholder: label, value, oninput: e => change(e.target.value) });
