// Forms that map volumes to hosts.

/** @import { Host, HostGroup, MapVolume } from "contract" */
import { selectField, textField } from "../components/fields.js";
import { openForm } from "../components/form.js";
import { path, request } from "../core/api.js";
import { html, nothing } from "../core/libraries.js";
import { login } from "../core/session.js";

/** @typedef {{ kind: "host" | "group" | "any", name: string }} Target whom a volume is mapped to */

/** @type {Target} */
export const ANY_HOST = { kind: "any", name: "" };

/** @param {Target} target */
export function targetText({ kind, name }) {
  return { host: name, group: `Host group ${name}`, any: "Any host" }[kind];
}

/**
 * @param {string} volume
 * @param {Target} target
 */
export function mappingUrl(volume, { kind, name }) {
  switch (kind) {
    case "host":
      return path`/v1/hosts/${name}/volumes/${volume}`;
    case "group":
      return path`/v1/host-groups/${name}/volumes/${volume}`;
    case "any":
      return path`/v1/volumes/${volume}/any-host`;
  }
}

/** @returns {Promise<Target[]>} all that this token may map to */
export async function mappingTargets() {
  /** @type {[Promise<Host[]>, Promise<HostGroup[]>]} */
  const lists = [request("GET", "/v1/hosts"), request("GET", "/v1/host-groups")];
  const [hosts, groups] = await Promise.all(lists);
  return [
    ...hosts.map(({ name }) => /** @type {Target} */ ({ kind: "host", name })),
    ...groups.map(({ name }) => /** @type {Target} */ ({ kind: "group", name })),
    ...(login.session?.identity.project ? [] : [ANY_HOST]),
  ];
}

/**
 * Its value, named target, is an index.
 *
 * @param {string} label
 * @param {Target[]} targets
 */
export function targetField(label, targets) {
  const choices = targets.map((target, index) => ({ value: String(index), text: targetText(target) }));
  return selectField(label, "target", [{ value: "", text: "Choose…" }, ...choices]);
}

/** @param {string} volume */
export async function mapVolume(volume) {
  const targets = await mappingTargets();
  openForm({
    title: `Map ${volume}`,
    content: html`${targetField("Map to", targets)}
      <p class="hint">
        "Any host" lets everyone who reaches a node use the volume.
        ${targets.length === 1 ? html`To restrict it, first <a href="#/hosts">add a host</a>.` : nothing}
      </p>
      ${textField("LUN", "lun", { isOptional: true, pattern: "-1|[0-9]{1,9}", hint: "Optional; default: the lowest free one." })}`,
    submit: "Map",
    change: ({ target, lun }) => ({
      method: "PUT",
      url: mappingUrl(volume, targets[Number(target)]),
      body: /** @satisfies {MapVolume} */ ({ lun: lun === "" ? undefined : Number(lun) }),
    }),
    confirmation: ({ target }) => `Mapped ${volume}: ${targetText(targets[Number(target)])}.`,
  });
}

/**
 * @param {string} volume
 * @param {Target} target
 */
export function unmapVolume(volume, target) {
  openForm({
    title: `Unmap ${volume}`,
    content: html`<p><strong>${targetText(target)}</strong> loses access at once. Unmount the volume there first.</p>`,
    submit: "Unmap",
    isDestructive: true,
    change: () => ({ method: "DELETE", url: mappingUrl(volume, target) }),
    confirmation: () => `Unmapped ${volume}: ${targetText(target)}.`,
  });
}
