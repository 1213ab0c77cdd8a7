// A form of labelled fields. The browser checks them before it submits.

import { h } from "../lib/dom.js";

/** @import { Content, Props } from "../lib/dom.js" */
/** @typedef {Record<string, string>} Choices */
/**
 * @typedef {object} Field
 * @property {string} name
 * @property {string} label
 * @property {string} [hint]
 * @property {string} [initial]
 * @property {string[][]} [options] values with their labels. The first is the default
 * @property {Props} [input] further attributes
 */

/** What the user has entered, and defaults for the rest. @type {(fields: Field[], entered: Choices) => Choices} */
export const choicesOf = (fields, entered) => Object.fromEntries(fields.map(({ name, initial = "", options }) =>
  [name, options ? (options.find(([value]) => value === entered[name]) ?? options[0])[0] : entered[name] ?? initial]));

/** @type {(field: Field, value: string, change: (changes: Choices) => void) => Content} */
function control({ name, label, hint, options, input }, value, change) {
  /** @type {Props} */
  const props = { value, "aria-label": label, "aria-description": hint, oninput: e => change({ [name]: e.target.value }) };
  return h("label", { key: name }, h("strong", {}, label),
    options ? h("select", { ...input, ...props }, options.map(([key, text = key]) => h("option", { key, value: key }, text)))
      : h("input", { autocomplete: "off", spellcheck: "false", ...input, ...props }),
    hint && h("small", { class: "muted" }, hint));
}

/**
 * @type {(fields: Field[], choices: Choices, change: (changes: Choices) => void, submit: () => unknown, buttons: Content)
 *   => Content}
 */
export const form = (fields, choices, change, submit, buttons) =>
  h("form", { class: "stack", onsubmit: event => { event.preventDefault(); submit(); } },
    h("div", { class: "fields" }, fields.map(field => control(field, choices[field.name], change))),
    h("div", { class: "row" }, buttons));
