// Adds what Markdown lacks: links on headings, copy buttons, boxes for losses, and contents for the reference of a kind.
"use strict";

const LOSS = /\b(los[est]|delet|destroy|eras)/i;

/** @param {string} selector */
const inMain = selector => [...document.querySelectorAll(`main ${selector}`)];

/**
 * @param {string} name
 * @param {Record<string, string | boolean>} properties
 * @param {(Node | string)[]} children
 */
function make(name, properties, ...children) {
  const node = Object.assign(document.createElement(name), properties);
  node.append(...children);
  return node;
}

/** @param {Element} node */
const textOf = node => node.textContent ?? "";

/** A console block has prompts and output, and only its commands can be pasted. @param {Element} code */
function commandsOf(code) {
  if (!code.classList.contains("language-console")) return textOf(code);
  return (textOf(code).match(/^\$ (.*\\\n)*.*/gm) ?? []).map(line => line.slice(2)).join("\n");
}

/** Browsers give the clipboard only to HTTPS, localhost and files. Elsewhere the button selects the text. @param {Element} pre */
function addCopyButton(pre) {
  const button = make("button", { type: "button", className: "copy" }, "Copy"), code = pre.firstElementChild ?? pre;
  button.onclick = async () => {
    if (!navigator.clipboard) return getSelection()?.selectAllChildren(code);
    await navigator.clipboard.writeText(commandsOf(code));
    button.textContent = "Copied";
    setTimeout(() => { button.textContent = "Copy"; }, 2000);
  };
  const block = make("div", { className: "block" }, button);
  pre.replaceWith(block);
  block.append(pre);
}

/** @param {Element} heading */
function sectionOf(heading) {
  const nodes = [heading];
  for (let next = heading.nextElementSibling; next && !/^H\d$/.test(next.tagName); next = next.nextElementSibling) {
    nodes.push(next);
  }
  return nodes;
}

/** Ignored fields that follow each other share one fold. @param {Element} heading */
function foldIfIgnored(heading) {
  const nodes = sectionOf(heading), before = heading.previousElementSibling;
  if (!nodes.some(node => textOf(node).includes("State on all platforms: ignored"))) return;
  const fold = before?.matches("details.ignored") ? before : make("details", { className: "ignored" }, make("summary", {}));
  if (fold !== before) heading.before(fold);
  fold.append(...nodes);
  const all = fold.querySelectorAll("h3");
  fold.children[0].textContent = `Ignored: ${textOf(all[0])}${all.length > 1 ? ` and ${all.length - 1} more` : ""}`;
}

/** Lists the first two levels below spec. @param {Element[]} all */
function addContents(all) {
  const links = all.filter(heading => !heading.closest("details") && /^(spec(\.[^.]+){1,2}|status)$/.test(textOf(heading)))
    .map(heading => make("a", { href: `#${heading.id}` }, textOf(heading)));
  const contents = make("details", { className: "contents", open: true }, make("summary", {}, "Contents"));
  contents.append(make("div", {}, ...links));
  inMain("h2")[0].before(contents);
}

function showTarget() {
  const target = document.getElementById(location.hash.slice(1)), fold = target?.closest("details");
  if (fold) fold.open = true;
  target?.scrollIntoView();
}

const fields = inMain("h3").filter(heading => /^(spec|status)\b/.test(textOf(heading)));
fields.forEach(foldIfIgnored);
if (fields.length) addContents(fields);
for (const heading of inMain(":is(h2, h3)[id]")) {
  heading.append(make("a", { className: "anchor", href: `#${heading.id}`, title: "Link to this section" }));
}
inMain("pre").forEach(addCopyButton);
for (const strong of inMain("> p > strong")) {
  if (LOSS.test(textOf(strong))) strong.parentElement?.classList.add("loss");
}
addEventListener("hashchange", showTarget);
showTarget();
