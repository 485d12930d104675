// Whom a volume is mapped to.

/** @import { HostGroup, Volume } from "contract" */

/** @typedef {{ kind: "host" | "group" | "any", name: string }} Target */

/**
 * @typedef {object} VolumeMapping
 * @property {Target} target
 * @property {number} lun
 * @property {boolean | null} [readOnly]
 * @property {boolean | null} [exclusive]
 * @property {string[]} hosts that it names, directly or through its group
 */

/** @type {Target} */
export const ANY_HOST = { kind: "any", name: "" };

/** @param {Target} target */
export function targetText({ kind, name }) {
  return { host: name, group: `Host group ${name}`, any: "Any host" }[kind];
}

/**
 * A group's mapping is one entry, however many hosts the group has. The volume alone does not show an empty group's.
 *
 * @param {Volume} volume
 * @param {HostGroup[]} groups
 * @returns {VolumeMapping[]}
 */
export function mappingsOf({ name, anyHostLun, anyHostReadOnly, mappings }, groups) {
  /** @type {(kind: Target["kind"], name: string) => Target} */
  const target = (kind, name) => ({ kind, name });
  return [
    ...(anyHostLun == null ? [] : [{ target: ANY_HOST, lun: anyHostLun, readOnly: anyHostReadOnly, hosts: [] }]),
    ...groups.flatMap((group) =>
      group.mappings
        .filter(({ volume }) => volume === name)
        .map((each) => ({ ...each, target: target("group", group.name), hosts: group.hosts })),
    ),
    ...mappings
      .filter(({ group }) => !group)
      .map((each) => ({ ...each, target: target("host", each.host), hosts: [each.host] })),
  ];
}

/**
 * @param {Volume} volume
 * @param {HostGroup[]} groups
 * @param {Target} wanted
 */
export function isMappedTo(volume, groups, { kind, name }) {
  return mappingsOf(volume, groups).some(({ target }) => target.kind === kind && target.name === name);
}
