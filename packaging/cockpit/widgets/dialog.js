// Modal dialogs. The browser keeps the focus inside, closes them on Escape and returns the focus.

import { h, patch } from "../lib/dom.js";
import { button, list, notice } from "./parts.js";

/** @import { Content } from "../lib/dom.js" */
/**
 * @typedef {object} Question
 * @property {string} title
 * @property {Content} text
 * @property {string} verb the label of the button that agrees
 * @property {(reason: string) => Promise<unknown>} act the dialog stays open and shows the error if this fails
 * @property {boolean} [asksReason]
 * @property {{ name: string, losses: string[] }} [deletes] with any loss, the user must type the name
 */

/** @type {(title: string, view: (close: () => void, draw: () => void) => Content) => void} */
function open(title, view) {
  const dialog = document.body.appendChild(document.createElement("dialog"));
  const draw = () => patch(dialog, [h("h2", {}, title), view(() => dialog.close(), draw)]);
  dialog.setAttribute("aria-label", title);
  dialog.onclose = () => dialog.remove();
  draw();
  dialog.showModal();
}

/** @type {(title: string, content: Content) => void} */
export const tell = (title, content) =>
  open(title, close => [content, h("div", { class: "row" }, button("Close", close))]);

/** @type {(question: Question) => void} */
export function ask({ title, text, verb, act, asksReason, deletes }) {
  const danger = deletes?.losses.length ? deletes : undefined;
  const prompt = danger ? `Type ${danger.name} to confirm` : asksReason && "Reason (optional)";
  let typed = "";
  let error = "";
  let isBusy = false;
  const mayAct = () => !isBusy && (!danger || typed === danger.name);
  open(title, (close, draw) => {
    const onsubmit = async (/** @type {Event} */ event) => {
      event.preventDefault();
      if (!mayAct()) return;
      isBusy = true;
      draw();
      await act(typed).then(close, failure => { error = failure.message; });
      isBusy = false;
      draw();
    };
    const oninput = (/** @type {{ target: HTMLInputElement }} */ event) => {
      typed = event.target.value;
      draw();
    };
    return h("form", { class: "stack", onsubmit },
      h("p", {}, text),
      danger && notice("warn", "These losses can be permanent", list(danger.losses)),
      prompt && h("label", {}, prompt, h("input", { autocomplete: "off", oninput })),
      error && notice("bad", "The request failed", error),
      h("div", { class: "row" },
        h("button", { class: danger ? "danger" : "primary", "aria-disabled": String(!mayAct()) }, verb),
        button("Cancel", close, { class: "link", autofocus: !prompt })));
  });
}
