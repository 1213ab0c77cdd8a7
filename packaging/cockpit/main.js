// The page is a function of the address and of live data. It is drawn again whenever either changes.

import { h, patch } from "./lib/dom.js";
import { redraw, run } from "./lib/live.js";
import { currentRoute } from "./lib/route.js";
import { page } from "./views/page.js";

const root = document.body.appendChild(document.createElement("div"));

run(() => {
  const focused = document.activeElement;
  patch(root, [h("main", { tabindex: -1 }, page(currentRoute()))]);
  // Otherwise a keyboard user would start again in Cockpit's menu.
  if (focused && !focused.isConnected) root.querySelector("main")?.focus({ preventScroll: true });
});
addEventListener("hashchange", redraw);
