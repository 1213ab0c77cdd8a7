// The KafkaUser resources of a cluster. A Secret is read only when its password is asked for.

import { call } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { decoded } from "../lib/format.js";
import { members } from "../model/sources.js";
import { resourceVerdict } from "../model/verdict.js";
import { tell } from "../widgets/dialog.js";
import { button, card, explained, loaded, note, notice } from "../widgets/parts.js";
import { table } from "../widgets/table.js";
import { editLink } from "./editor.js";

/** @import { Content } from "../lib/dom.js" */
/** @import { Resource } from "../model/types.js" */

/** @type {(user: Resource) => Promise<void>} */
async function showPassword({ metadata, status }) {
  const content = await call("GET", `/api/v1/namespaces/${metadata.namespace}/secrets/${status?.secret}`)
    .then(secret => h("pre", {}, decoded(secret.data.password)))
    .catch(error => notice("bad", "The Secret cannot be read", error.message));
  tell(`Password of ${metadata.name}`, content);
}

/** @type {(user: Resource) => void} */
const showCommand = ({ metadata: { name, namespace }, status }) => tell(`Certificate of ${name}`, [
  note("This command saves the certificate and its key:"),
  h("pre", {}, `millctl secret get ${status?.secret} -n ${namespace} -o ./${name}`),
]);

/** @type {(user: Resource) => Content} */
function credentials(user) {
  if (!user.status?.secret) return "–";
  const hasKey = user.spec?.authentication?.type === "tls";
  const label = hasKey ? "Get certificate" : "Show password";
  const props = { class: "link", "aria-label": `${label} of ${user.metadata.name}` };
  return button(label, () => hasKey ? showCommand(user) : showPassword(user), props);
}

/** @type {(cluster: Resource) => Content} */
export const users = cluster => card("Users", loaded(members(cluster, "kafkausers"), rows =>
  table("users", rows, user => user.metadata.name, [
    { title: "Name", value: user => user.metadata.name, show: user => editLink(cluster, user, user.metadata.name) },
    { title: "Authentication", value: user => user.spec?.authentication?.type },
    { title: "ACLs", value: user => user.spec?.authorization?.acls?.length, isNumber: true },
    { title: "State", value: user => resourceVerdict(user.status).label, show: user => explained(resourceVerdict(user.status)) },
    { title: "Credentials", show: credentials },
  ])));
