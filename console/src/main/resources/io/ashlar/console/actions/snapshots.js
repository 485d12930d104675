// Forms that create, clone, restore and delete snapshots.

/** @import { CloneVolume, CreateSnapshot, LockSnapshot, Snapshot, Volume } from "contract" */
import { connectedHostsNotice } from "../components/connected.js";
import { selectField, textField } from "../components/fields.js";
import { openConfirmation, openForm } from "../components/form.js";
import { path } from "../core/api.js";
import { bytes, time, timeWithoutZone } from "../core/format.js";
import { html, nothing } from "../core/libraries.js";
import { snapshotsUnchanged, snapshotUrl, unchanged, volumeId } from "../core/objects.js";
import { parseSeconds } from "../core/parse.js";
import { volumeLink } from "../core/router.js";

/** @param {string} hint */
export function snapshotNameField(hint) {
  return textField("Snapshot name", "name", {
    value: timeWithoutZone(Date.now()).replace(" ", "-").replaceAll(":", ""),
    hint,
  });
}

export function lockField() {
  return textField("Lock for", "span", {
    value: "14 d",
    hint: "Until then no token can delete the snapshot or its volume. A lock can only be extended.",
  });
}

/** @param {Volume} volume */
export function createSnapshot(volume) {
  openForm({
    title: `Snapshot ${volume.name}`,
    content: snapshotNameField("The snapshot is instant, and hosts can keep writing."),
    submit: "Create snapshot",
    check: unchanged("volumes", volume),
    change: ({ name }) => ({
      method: "POST",
      url: "/v1/snapshots",
      body: /** @satisfies {CreateSnapshot} */ ({ name, volumes: [volumeId(volume)] }),
    }),
    confirmation: ({ name }) => `Created snapshot ${volume.name}@${name}.`,
  });
}

/** @typedef {{ text: string, name: string, url: string, check: () => Promise<void> }} Source of a clone */

/**
 * @param {Volume} volume a mirror's copy can be cloned only from a snapshot
 * @param {Snapshot[]} snapshots
 */
export function cloneVolume(volume, snapshots) {
  const present = {
    text: "The volume as it is now",
    name: volume.name,
    url: path`/v1/volumes/${volumeId(volume)}`,
    check: unchanged("volumes", volume),
  };
  openCloneForm(volume.name, [...(volume.standbyOf ? [] : [present]), ...snapshots.map(snapshotSource)]);
}

/** @param {Snapshot} snapshot */
export function cloneSnapshot(snapshot) {
  openCloneForm(snapshot.volume, [snapshotSource(snapshot)]);
}

/**
 * @param {Snapshot} snapshot
 * @returns {Source}
 */
function snapshotSource(snapshot) {
  return {
    text: `Snapshot ${snapshot.name} (${time(snapshot.created)})`,
    name: `${snapshot.volume}@${snapshot.name}`,
    url: snapshotUrl(snapshot),
    check: snapshotsUnchanged(snapshot),
  };
}

/**
 * @param {string} volume
 * @param {Source[]} sources the first is preselected
 */
function openCloneForm(volume, sources) {
  const choices = sources.map(({ text }, index) => ({ value: String(index), text }));
  openForm({
    title: `Clone ${volume}`,
    content: [
      textField("Name of the clone", "name", { hint: "It is writable at once, and shares unchanged data." }),
      selectField("From", "source", choices),
    ],
    submit: "Clone",
    check: ({ source }) => sources[Number(source)].check(),
    change: ({ name, source }) => ({
      method: "POST",
      url: `${sources[Number(source)].url}/clone`,
      body: /** @satisfies {CloneVolume} */ ({ name }),
    }),
    confirmation: ({ name, source }) => `Cloned ${sources[Number(source)].name} as ${name}.`,
    next: ({ name }) => volumeLink(name),
  });
}

/** @param {Snapshot} snapshot */
export function lockSnapshot(snapshot) {
  const { volume, name } = snapshot;
  openForm({
    title: `Lock ${volume}@${name}`,
    content: lockField(),
    submit: "Lock",
    check: snapshotsUnchanged(snapshot),
    change: ({ span }) => ({
      method: "PUT",
      url: `${snapshotUrl(snapshot)}/lock`,
      body: /** @satisfies {LockSnapshot} */ ({ seconds: parseSeconds(span) }),
    }),
    confirmation: () => `Locked snapshot ${volume}@${name}.`,
  });
}

/** @param {Snapshot} snapshot */
export function deleteSnapshot(snapshot) {
  const { volume, name, created, ownBytes } = snapshot;
  openForm({
    title: `Delete ${volume}@${name}`,
    content: html`<p>The volume's state of ${time(created)} will be lost. This cannot be undone.</p>
      ${ownBytes == null ? nothing : html`<p>This frees ${bytes(ownBytes)} of each replica.</p>`}`,
    submit: "Delete",
    isDestructive: true,
    check: snapshotsUnchanged(snapshot),
    change: () => ({ method: "DELETE", url: snapshotUrl(snapshot) }),
    confirmation: () => `Deleted snapshot ${volume}@${name}.`,
  });
}

/** @param {Snapshot} snapshot */
export async function rollBack(snapshot) {
  const { volume, name, created } = snapshot;
  const hosts = await connectedHostsNotice([volume], "Unmount the volume there first.");
  openConfirmation({
    verb: "Roll back",
    subject: `${volume} to ${name}`,
    effect: html`${hosts}<p>The volume returns to its state of ${time(created)}. A new snapshot keeps its present contents.</p>`,
    typedName: volume,
    isDestructive: true,
    check: snapshotsUnchanged(snapshot),
    change: { method: "POST", url: `${snapshotUrl(snapshot)}/rollback`, body: {} },
    done: "Rolled back",
  });
}
