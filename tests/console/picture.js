// The screenshots from which the README's picture is chosen.

import { setTimeout as sleep } from "node:timers/promises";
import { apply, json, resource, sees, until } from "./session.js";

const CHARTS_MS = 30_000;

export const picture = {
  async "the page is photographed throughout a rolling restart"({ page, card, shot }) {
    await page.setViewportSize({ width: 1360, height: 940 });
    await sees(card("Plan"), "Nothing to do.");
    await sleep(CHARTS_MS);
    const { spec } = json("get", "kafkanodepool", "main");
    spec.jvmOptions["-Xmx"] = "512m";
    apply([resource("KafkaNodePool", "main", spec)]);
    await sees(card("Plan"), "Restart");
    let number = 100;
    await until(async () => {
      await shot(`picture-${number++}`);
      return card("Plan").getByText("Nothing to do.").isVisible();
    });
  },
};
