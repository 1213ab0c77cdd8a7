// A browser that is logged in to Cockpit, and commands on the hosts.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import { chromium } from "playwright-core";

const { MILLRACE_REPOSITORY, MILLRACE_SHOTS, MILLRACE_TIMES = 4 } = process.env;
const PATIENCE_MS = 60_000 * MILLRACE_TIMES;
const WIDE = { width: 1360, height: 900 };
const NARROW = { width: 390, height: 900 };

export const HOSTILE = "<img src=x onerror=alert(1)> \"ü\" ../?&#%";
export const browser =
  await chromium.launch({ executablePath: "/usr/bin/chromium", args: ["--no-proxy-server", "--disable-gpu"] });
/** Exceptions and violations of the content security policy in the page. */
export const problems = [];

const stack = (tool, words, input) =>
  execFileSync(`${MILLRACE_REPOSITORY}/tests/stack/${tool}`, words, { input, encoding: "utf8", maxBuffer: 1 << 26 }).trim();
export const on = (host, ...words) => stack("host", ["exec", host, ...words]);
export const millctl = (...words) => on("h1", "millctl", ...words);
export const json = (...words) => JSON.parse(millctl(...words, "-o", "json"));
export const feed = (input, ...words) => stack("host", ["exec", "h1", ...words], input);
export const apply = resources => feed(resources.map(one => JSON.stringify(one)).join("\n---\n"), "millctl", "apply", "-f", "-");

export const resource = (kind, name, spec, { cluster = "shop", annotations } = {}) =>
  ({ apiVersion: "kafka.strimzi.io/v1", kind, metadata: { name, annotations, labels: { "strimzi.io/cluster": cluster } }, spec });

export const sees = (scope, text) => scope.getByText(text).first().waitFor();
export const press = (scope, name) => scope.getByRole("button", { name, exact: true }).click();
export const follow = (scope, name) => scope.getByRole("link", { name, exact: true }).click();

/** Fills in a form, by the labels of its fields and options. */
export async function fill(scope, choices) {
  for (const [label, value] of Object.entries(choices)) {
    const field = scope.locator("form").getByLabel(label, { exact: true });
    await (await field.evaluate(element => element.tagName) === "SELECT" ? field.selectOption(value) : field.fill(value));
  }
}

export async function until(holds) {
  for (const end = Date.now() + PATIENCE_MS; !await holds(); await sleep(1000)) assert.ok(Date.now() < end, `${holds}`);
}

function tools(page, frame) {
  const shot = name => page.screenshot({ path: `${MILLRACE_SHOTS}/${name}.png` });
  const scheme = async colorScheme => {
    await page.emulateMedia({ colorScheme });
    await frame.locator(colorScheme === "dark" ? "html.dark" : "html:not(.dark)").waitFor();
  };
  return {
    page, frame, shot,
    dialog: frame.getByRole("dialog"),
    card: name => frame.getByRole("region", { name, exact: true }),
    tile: name => frame.getByRole("article", { name }),
    tab: name => follow(frame.getByRole("navigation"), name),
    /** Screenshots in both themes, and in a narrow window that must not scroll sideways. */
    async shots(name) {
      await shot(name);
      await scheme("dark");
      await shot(`${name}-dark`);
      await scheme("light");
      await page.setViewportSize(NARROW);
      await until(() => frame.locator("html").evaluate(html => html.scrollWidth <= innerWidth && innerWidth < 400));
      await shot(`${name}-narrow`);
      await page.setViewportSize(WIDE);
    },
  };
}

export async function logIn(user, group) {
  const password = stack("cockpit", ["user", "h1", user, group]);
  const page = await browser.newPage({ viewport: WIDE, ignoreHTTPSErrors: true, locale: "en-GB" });
  page.setDefaultTimeout(PATIENCE_MS);
  page.on("pageerror", error => error.stack?.includes("/millrace/") && problems.push(error.stack));
  page.on("console", message => {
    if (message.type() === "error" && message.location().url.includes("/millrace/")) problems.push(message.text());
  });
  await page.goto("https://127.0.0.1:9089/millrace");
  await page.fill("#login-user-input", user);
  await page.fill("#login-password-input", password);
  await page.click("#login-button");
  return { password, ...tools(page, page.frameLocator("iframe[name$='/millrace']")) };
}
