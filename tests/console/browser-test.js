// browser-test.js SUITE [PATTERN]: runs its steps, or those whose names match, up to the first failure.

import assert from "node:assert/strict";
import { creating } from "./creating.js";
import { guards } from "./guards.js";
import { picture } from "./picture.js";
import { browser, logIn, problems } from "./session.js";
import { working } from "./working.js";

const SUITES = {
  fresh: { ...creating, ...guards, ...working },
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
