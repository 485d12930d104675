// Warns of the hosts that a change to volumes would affect.

/** @import { HostPaths, Volume } from "contract" */
import { path, request } from "../core/api.js";
import { count } from "../core/format.js";
import { html } from "../core/libraries.js";
import { chips } from "./widgets.js";

/**
 * @param {string[]} volumes
 * @param {string} effect on those hosts, and the remedy
 */
export async function connectedHostsNotice(volumes, effect) {
  /** @type {[Promise<HostPaths>, Promise<Volume[]>]} */
  const requests = [request("GET", "/v1/paths"), currentVolumes(volumes)];
  const [{ paths, silent }, current] = await Promise.all(requests);
  const isForAnyHost = current.some(({ anyHostLun }) => anyHostLun != null);
  const mapped = new Set(current.flatMap(({ mappings }) => mappings.map(({ host }) => host)));
  const hosts = [...new Set(paths.map(({ host }) => host))].filter((host) => isForAnyHost || mapped.has(host));
  if (hosts.length > 0) {
    return html`<p class="notice critical">
      <strong>${count(hosts.length, "host")} with access ${hosts.length === 1 ? "is" : "are"} connected.</strong>
      ${effect}<br>${chips(hosts)}
    </p>`;
  }
  return silent.length > 0 && (isForAnyHost || mapped.size > 0)
    ? html`<p class="notice warning">Hosts may be connected to nodes that do not respond: ${silent.join(", ")}. ${effect}</p>`
    : html`<p class="hint">No host with access is connected.</p>`;
}

/**
 * @param {string[]} names
 * @returns {Promise<Volume[]>}
 */
async function currentVolumes(names) {
  if (names.length === 1) {
    return [await request("GET", path`/v1/volumes/${names[0]}`)];
  }
  /** @type {Volume[]} */
  const all = await request("GET", "/v1/volumes");
  const wanted = new Set(names);
  return all.filter(({ name }) => wanted.has(name));
}
