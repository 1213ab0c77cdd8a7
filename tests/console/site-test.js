// site-test.js FOLDER: serves FOLDER, which has the manual's site in millrace/, and searches it as a reader would.

import assert from "node:assert/strict";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { extname } from "node:path";
import { chromium } from "playwright-core";

const TYPES = { ".html": "text/html", ".css": "text/css", ".js": "text/javascript" };
const problems = [];

const server = createServer((request, response) => {
  const path = new URL(request.url, "http://localhost").pathname;
  readFile(process.argv[2] + path).then(
    data => response.writeHead(200, { "Content-Type": TYPES[extname(path)] ?? "application/octet-stream" }).end(data),
    () => { problems.push(`${path} is missing`); response.writeHead(404).end(); });
}).listen(0, "127.0.0.1");
await once(server, "listening");
const site = `http://127.0.0.1:${server.address().port}/millrace/`;

const browser = await chromium.launch({ executablePath: "/usr/bin/chromium", args: ["--no-proxy-server", "--disable-gpu"] });
try {
  const page = await browser.newPage({ viewport: { width: 1360, height: 900 } });
  page.setDefaultTimeout(240_000);
  page.on("request", request => request.url().startsWith(site) || problems.push(`it asks for ${request.url()}`));
  page.on("pageerror", error => problems.push(error.message));
  await page.goto(`${site}index.html`);
  await page.getByRole("searchbox").fill("MillraceAway");
  await page.keyboard.press("Enter");
  await page.locator("#mkdocs-search-results").getByRole("link", { name: "Alerts", exact: true }).click();
  await page.waitForURL(`${site}monitoring.html#alerts`);
  if (process.env.MILLRACE_SHOTS) await page.screenshot({ path: `${process.env.MILLRACE_SHOTS}/site.png` });
} finally {
  await browser.close();
  server.close();
  assert.deepEqual(problems, []);
}
