// Addresses within the page: #/PLURAL/NAMESPACE/NAME/TAB?item=ANY-TEXT

import { pluralOf } from "./api.js";

/** @import { Resource } from "../model/types.js" */
/** @typedef {{ cluster: string, tab: string, item: string }} Route */

/** @type {(resource: Resource) => string} */
export const keyOf = resource => `${pluralOf(resource)}/${resource.metadata.namespace}/${resource.metadata.name}`;

/** @type {(cluster: Resource, tab?: string, item?: string) => string} */
export const linkTo = (cluster, tab = "overview", item) =>
  `#/${keyOf(cluster)}/${tab}${item ? `?item=${encodeURIComponent(item)}` : ""}`;

/** @type {() => Route} */
export function currentRoute() {
  const [path, query] = location.hash.slice(2).split("?");
  const parts = path.split("/");
  return { cluster: parts.slice(0, 3).join("/"), tab: parts[3], item: new URLSearchParams(query).get("item") ?? "" };
}
