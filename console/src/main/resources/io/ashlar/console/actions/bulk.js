// Forms that change the selected volumes or snapshots.

/** @import { CreateSnapshot, LockSnapshot, RestoreVolume, Snapshot, TrashedVolume, Volume } from "contract" */
import { nameList, openBulkForm } from "../components/bulk.js";
import { connectedHostsNotice } from "../components/connected.js";
import { checkboxField } from "../components/fields.js";
import { openForm } from "../components/form.js";
import { ApiError, path } from "../core/api.js";
import { count } from "../core/format.js";
import { html } from "../core/libraries.js";
import { isMappedTo, mappingsOf, targetText } from "../core/mappings.js";
import { list, snapshotsUnchanged, snapshotUrl, unchanged, volumeId } from "../core/objects.js";
import { parseSeconds } from "../core/parse.js";
import { mappingTargets, mappingUrl, targetField } from "./mappings.js";
import { qosChange, qosFields } from "./qos.js";
import { lockField, snapshotNameField } from "./snapshots.js";
import { DELETION_EFFECT, fateOfDeleted } from "./volumes.js";

/** @param {Volume[]} volumes */
function checkVolumes(volumes) {
  return unchanged("volumes", ...volumes)();
}

/** @param {Snapshot[]} snapshots */
function checkSnapshots(snapshots) {
  return snapshotsUnchanged(...snapshots)();
}

/** @param {Snapshot} snapshot */
function snapshotLabel({ volume, name }) {
  return `${volume}@${name}`;
}

/** @param {Volume[]} volumes */
export function snapshotVolumes(volumes) {
  const all = count(volumes.length, "volume");
  openForm({
    title: `Snapshot ${all}`,
    content: [
      nameList(volumes.map(({ name }) => name)),
      snapshotNameField("They are of one point in time, so the I/O of all these volumes pauses briefly."),
    ],
    submit: "Create snapshots",
    check: () => checkVolumes(volumes),
    change: ({ name }) => ({
      method: "POST",
      url: "/v1/snapshots",
      body: /** @satisfies {CreateSnapshot} */ ({ name, volumes: volumes.map(volumeId) }),
    }),
    confirmation: ({ name }) => `Created snapshot ${name} of ${all}.`,
  });
}

/** @param {Volume[]} volumes */
export async function mapVolumes(volumes) {
  const [targets, groups] = await Promise.all([mappingTargets(), list("host-groups")]);
  openBulkForm({
    verb: "Map",
    done: "Mapped",
    noun: "volume",
    subjects: volumes,
    content: html`${targetField("Map to", targets)}<p class="hint">Each gets the lowest free LUN.</p>`,
    check: (rest, { target }) => Promise.all([checkVolumes(rest), targets[Number(target)].check?.()]),
    change: (volume, { target }) => {
      const chosen = targets[Number(target)];
      // Mapping it again could make a read-only mapping writable.
      return isMappedTo(volume, groups, chosen)
        ? undefined
        : { method: "PUT", url: mappingUrl(volume, chosen), body: {} };
    },
  });
}

/** @param {Volume[]} volumes */
export async function unmapVolumes(volumes) {
  const names = volumes.map(({ name }) => name);
  const hosts = await connectedHostsNotice(names, "An unmapped host loses access at once. Unmount the volumes first.");
  const groups = await list("host-groups");
  const mappings = volumes.flatMap((volume) => mappingsOf(volume, groups));
  const targets = [...new Map(mappings.map(({ target }) => [targetText(target), target])).values()];
  openBulkForm({
    verb: "Unmap",
    done: "Unmapped",
    noun: "volume",
    subjects: volumes,
    content: [hosts, targetField("Unmap from", targets)],
    isDestructive: true,
    needsTyping: true,
    check: checkVolumes,
    change: (volume, { target }) => {
      const chosen = targets[Number(target)];
      return isMappedTo(volume, groups, chosen) ? { method: "DELETE", url: mappingUrl(volume, chosen) } : undefined;
    },
  });
}

/** @param {Volume[]} volumes */
export function limitVolumes(volumes) {
  openBulkForm({
    verb: "Limit",
    done: "Changed the QoS limits of",
    noun: "volume",
    subjects: volumes,
    content: [
      html`<p>These limits replace those of each volume.</p>`,
      qosFields(null),
      checkboxField("Remove their limits if the fields are empty", "mayRemove"),
    ],
    check: checkVolumes,
    change: (volume, values) => {
      const change = qosChange(path`/v1/volumes/${volumeId(volume)}/qos`, values);
      if (change.method === "DELETE" && !values.mayRemove) {
        throw new ApiError("invalid", "no limit is given", "enter one, or choose to remove the limits");
      }
      return change;
    },
  });
}

/** @param {Volume[]} volumes */
export async function deleteVolumes(volumes) {
  const names = volumes.map(({ name }) => name);
  const [hosts, fate] = await Promise.all([connectedHostsNotice(names, DELETION_EFFECT), fateOfDeleted()]);
  openBulkForm({
    verb: "Delete",
    done: "Deleted",
    noun: "volume",
    subjects: volumes,
    content: [hosts, fate],
    isDestructive: true,
    needsTyping: true,
    check: checkVolumes,
    change: (volume) => ({ method: "DELETE", url: path`/v1/volumes/${volumeId(volume)}` }),
  });
}

/** @param {TrashedVolume[]} volumes */
export function restoreVolumes(volumes) {
  const twin = volumes.find(({ name }, index) => volumes.findIndex((other) => other.name === name) !== index);
  if (twin) {
    throw new ApiError("invalid", `several of them were named ${twin.name}`, "select only one of those");
  }
  openBulkForm({
    verb: "Restore",
    done: "Restored",
    noun: "volume",
    subjects: volumes,
    content: html`<p>They get their former names, and their mappings where the LUNs are still free.</p>`,
    change: ({ id, name }) => ({
      method: "POST",
      url: path`/v1/trash/id:${id}/restore`,
      body: /** @satisfies {RestoreVolume} */ ({ name }),
    }),
  });
}

/** @param {TrashedVolume[]} volumes */
export function purgeVolumes(volumes) {
  openBulkForm({
    verb: "Purge",
    done: "Purged",
    noun: "volume",
    subjects: volumes,
    content: html`<p>Their data will be lost. This cannot be undone.</p>`,
    isDestructive: true,
    needsTyping: true,
    change: ({ id }) => ({ method: "DELETE", url: path`/v1/trash/id:${id}` }),
  });
}

/** @param {Snapshot[]} snapshots */
export function lockSnapshots(snapshots) {
  openBulkForm({
    verb: "Lock",
    done: "Locked",
    noun: "snapshot",
    subjects: snapshots,
    content: lockField(),
    label: snapshotLabel,
    check: checkSnapshots,
    change: (snapshot, { span }) => ({
      method: "PUT",
      url: `${snapshotUrl(snapshot)}/lock`,
      body: /** @satisfies {LockSnapshot} */ ({ seconds: parseSeconds(span) }),
    }),
  });
}

/** @param {Snapshot[]} snapshots */
export function deleteSnapshots(snapshots) {
  openBulkForm({
    verb: "Delete",
    done: "Deleted",
    noun: "snapshot",
    subjects: snapshots,
    content: html`<p>These states will be lost. This cannot be undone.</p>`,
    isDestructive: true,
    needsTyping: true,
    label: snapshotLabel,
    check: checkSnapshots,
    change: (snapshot) => ({ method: "DELETE", url: snapshotUrl(snapshot) }),
  });
}
