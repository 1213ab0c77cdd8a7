// browser-test.js SUITE [PATTERN]: runs its steps, or those whose names match, up to the first failure.

import assert from "node:assert/strict";
import { acting } from "./acting.js";
import { creating } from "./creating.js";
import { lists } from "./lists.js";
import { picture } from "./picture.js";
import { reading } from "./reading.js";
import { browser, logIn, problems } from "./session.js";
import { outages, watching } from "./watching.js";
import { working } from "./working.js";

const SUITES = {
  running: { ...watching, ...reading, ...acting, ...lists, ...outages },
  fresh: { ...creating, ...working },
  picture,
};

const session = await logIn("carol", "millrace");
for (const [name, step] of Object.entries(SUITES[process.argv[2]])) {
  if (!name.match(process.argv[3])) continue;
  try {
    await step(session);
    assert.deepEqual(problems, []);
    console.log(`passed ${name}`);
  } catch (error) {
    console.log(`failed ${name}\n${error.stack}\n${problems.join("\n")}`);
    console.log((await session.frame.locator("body").innerText()).replace(/\s+/g, " ").slice(0, 3000));
    await session.shot("failure");
    process.exitCode = 1;
    break;
  }
}
await browser.close();
