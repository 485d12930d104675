// Forms that add hosts, and map volumes to them.

/** @import { CreateHost, Host, HostGroup, MapVolume } from "contract" */
import { openForm, selectField, textField } from "../components/form.js";
import { showToast } from "../components/toast.js";
import { ApiError, path, request } from "../core/api.js";
import { sentence } from "../core/format.js";
import { html, nothing } from "../core/libraries.js";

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
function mappingUrl(volume, { kind, name }) {
  switch (kind) {
    case "host":
      return path`/v1/hosts/${name}/volumes/${volume}`;
    case "group":
      return path`/v1/host-groups/${name}/volumes/${volume}`;
    case "any":
      return path`/v1/volumes/${volume}/any-host`;
  }
}

/** @param {string} [name] of a host that is connected already */
export function createHost(name) {
  openForm({
    title: "Add a host",
    content: textField("IQN or NQN", "name", {
      value: name,
      hint: "On Linux, see /etc/iscsi/initiatorname.iscsi or /etc/nvme/hostnqn.",
    }),
    submit: "Add",
    change: ({ name }) => ({ method: "POST", url: "/v1/hosts", body: /** @satisfies {CreateHost} */ ({ name }) }),
    confirmation: ({ name }) => `Added host ${name}.`,
  });
}

/** @param {string} volume */
export async function mapVolume(volume) {
  try {
    /** @type {[Promise<Host[]>, Promise<HostGroup[]>]} */
    const lists = [request("GET", "/v1/hosts"), request("GET", "/v1/host-groups")];
    const [hosts, groups] = await Promise.all(lists);
    openMapForm(volume, [
      ...hosts.map(({ name }) => /** @type {Target} */ ({ kind: "host", name })),
      ...groups.map(({ name }) => /** @type {Target} */ ({ kind: "group", name })),
      ANY_HOST,
    ]);
  } catch (thrown) {
    const { message, remedy } = ApiError.of(thrown);
    showToast(`${sentence(message)} ${sentence(remedy)}`, "critical");
  }
}

/**
 * @param {string} volume
 * @param {Target[]} targets
 */
function openMapForm(volume, targets) {
  const choices = targets.map((target, index) => ({ value: String(index), text: targetText(target) }));
  openForm({
    title: `Map ${volume}`,
    content: html`${selectField("Map to", "target", [{ value: "", text: "Choose…" }, ...choices])}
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
