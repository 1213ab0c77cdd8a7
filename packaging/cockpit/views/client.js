// Saves a user's client settings as a file. The Secret is read only then.

import { call } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { clientSettings, fileCommands, listenersOf } from "../model/client.js";
import { tell } from "../widgets/dialog.js";
import { action, note, notice } from "../widgets/parts.js";

/** @import { Listener } from "../model/client.js" */
/** @import { Resource } from "../model/types.js" */

/** @type {(user: Resource, listener: Listener) => Promise<void>} */
async function download({ metadata, status }, listener) {
  try {
    const secret = await call("GET", `/api/v1/namespaces/${metadata.namespace}/secrets/${status?.secret}`);
    const href = URL.createObjectURL(new Blob([clientSettings(listener, secret.data)], { type: "application/octet-stream" }));
    Object.assign(document.createElement("a"), { href, download: `${metadata.name}.properties` }).click();
    setTimeout(() => URL.revokeObjectURL(href), 60_000);
  } catch (/** @type {any} */ error) {
    tell(`Client settings of ${metadata.name}`, notice("bad", "The Secret cannot be read", error.message));
  }
}

/** @type {(cluster: Resource, user: Resource) => void} */
export function offerSettings(cluster, user) {
  const { name } = user.metadata;
  const type = user.spec?.authentication?.type;
  const listeners = listenersOf(cluster).filter(listener => listener.login === type && listener.bootstrapServers);
  tell(`Client settings of ${name}`, listeners.length === 0
    ? note(`No listener with the authentication ${type} has an address. Add one under Spec.`)
    : [
      note(`The file is for Java clients and Kafka's own tools. It contains the ${type === "tls" ? "private key" : "password"}.`),
      h("dl", {}, listeners.map(listener => [
        h("dt", {}, action("Download", `for the listener ${listener.name}`, () => download(user, listener))),
        h("dd", {}, h("strong", {}, listener.name), " ", h("code", {}, listener.bootstrapServers)),
      ])),
      note("For other clients, these commands save the user's Secret and the CA of the brokers as files:"),
      h("pre", {}, fileCommands(cluster, user)),
      note(`Trust ./ca/ca.crt.${type === "tls" ? ` The ca.crt in ./${name} is another CA.` : ""}`),
      type === "scram-sha-512" &&
        note("With Kafka 4, SCRAM needs librdkafka 2.6.1 or newer. The kcat of RHEL 9 and Debian 12 is too old."),
    ]);
}
