// Forms that map volumes to hosts.

/** @import { MapVolume, Volume } from "contract" */
/** @import { Target } from "../core/mappings.js" */
/** @import { Check } from "../core/objects.js" */
import { choiceField, textField } from "../components/fields.js";
import { openForm } from "../components/form.js";
import { ApiError, path, request } from "../core/api.js";
import { html, nothing } from "../core/libraries.js";
import { ANY_HOST, isMappedTo, targetText } from "../core/mappings.js";
import { list, load, unchanged, volumeId } from "../core/objects.js";
import { login } from "../core/session.js";

/**
 * @param {Volume} volume
 * @param {Target} target
 */
export function mappingUrl(volume, { kind, name }) {
  switch (kind) {
    case "host":
      return path`/v1/hosts/${name}/volumes/${volumeId(volume)}`;
    case "group":
      return path`/v1/host-groups/${name}/volumes/${volumeId(volume)}`;
    case "any":
      return path`/v1/volumes/${volumeId(volume)}/any-host`;
  }
}

/** @returns {Promise<(Target & { check?: Check })[]>} all that this token may map to */
export async function mappingTargets() {
  const [hosts, groups] = await Promise.all([list("hosts"), list("host-groups")]);
  /** @type {(kind: Target["kind"], name: string, check: Check) => Target & { check: Check }} */
  const target = (kind, name, check) => ({ kind, name, check });
  return [
    ...hosts.map((host) => target("host", host.name, unchanged("hosts", host))),
    ...groups.map((group) => target("group", group.name, unchanged("host-groups", group))),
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
  return choiceField(label, "target", choices);
}

/** @param {Volume} volume */
export async function mapVolume(volume) {
  const targets = await mappingTargets();
  const { name } = volume;
  openForm({
    title: `Map ${name}`,
    content: html`${targetField("Map to", targets)}
      <p class="hint">
        "Any host" lets everyone who reaches a node use the volume.
        ${targets.length === 1 ? html`To restrict it, first <a href="#/hosts">add a host</a>.` : nothing}
      </p>
      ${textField("LUN", "lun", { isOptional: true, pattern: "-1|[0-9]{1,9}", hint: "Optional; default: the lowest free one." })}`,
    submit: "Map",
    check: async ({ target }) => {
      const chosen = targets[Number(target)];
      await Promise.all([unchanged("volumes", volume)(), chosen.check?.()]);
      // Mapping it again could make a read-only mapping writable.
      if (isMappedTo(await load("volumes", name), await list("host-groups"), chosen)) {
        throw new ApiError("exists", `${name} has this mapping already`, 'to replace it, use "Unmap" first');
      }
    },
    change: ({ target, lun }) => ({
      method: "PUT",
      url: mappingUrl(volume, targets[Number(target)]),
      body: /** @satisfies {MapVolume} */ ({ lun: lun === "" ? undefined : Number(lun) }),
    }),
    confirmation: ({ target }) => `Mapped ${name}: ${targetText(targets[Number(target)])}.`,
  });
}

/**
 * @param {Volume} volume
 * @param {Target} target
 */
export function unmapVolume(volume, target) {
  openForm({
    title: `Unmap ${volume.name}`,
    content: html`<p><strong>${targetText(target)}</strong> loses access at once. Unmount the volume there first.</p>`,
    submit: "Unmap",
    isDestructive: true,
    change: () => ({ method: "DELETE", url: mappingUrl(volume, target) }),
    confirmation: () => `Unmapped ${volume.name}: ${targetText(target)}.`,
  });
}

/**
 * @param {string} host
 * @param {string} name of a volume, or of a mapped snapshot
 */
export async function unmapFromHost(host, name) {
  unmapVolume(await request("GET", path`/v1/volumes/${name}`), { kind: "host", name: host });
}
