// Forms that create, clone, restore and delete snapshots.

/** @import { CloneVolume, CreateSnapshot, LockSnapshot, Snapshot, Volume } from "contract" */
import { connectedHostsNotice } from "../components/connected.js";
import { selectField, textField } from "../components/fields.js";
import { openConfirmation, openForm } from "../components/form.js";
import { path } from "../core/api.js";
import { bytes, time } from "../core/format.js";
import { html, nothing } from "../core/libraries.js";
import { parseSeconds } from "../core/parse.js";
import { volumeLink } from "../core/router.js";

/** @param {string} hint */
export function snapshotNameField(hint) {
  return textField("Snapshot name", "name", { value: time(Date.now()).replace(" ", "-").replaceAll(":", ""), hint });
}

export function lockField() {
  return textField("Lock for", "span", {
    value: "14 d",
    hint: "Until then no token can delete the snapshot or its volume. A lock can only be extended.",
  });
}

/** @param {string} volume */
export function createSnapshot(volume) {
  openForm({
    title: `Snapshot ${volume}`,
    content: snapshotNameField("The snapshot is instant, and hosts can keep writing."),
    submit: "Create snapshot",
    change: ({ name }) => ({
      method: "POST",
      url: "/v1/snapshots",
      body: /** @satisfies {CreateSnapshot} */ ({ volumes: [volume], name }),
    }),
    confirmation: ({ name }) => `Created snapshot ${volume}@${name}.`,
  });
}

/**
 * @param {Volume} volume a mirror's copy can be cloned only from a snapshot
 * @param {Snapshot[]} snapshots
 */
export function cloneVolume({ name, standbyOf }, snapshots) {
  const present = standbyOf ? [] : [{ value: "", text: "The volume as it is now" }];
  openCloneForm(name, [...present, ...snapshots.map(snapshotChoice)]);
}

/** @param {Snapshot} snapshot */
export function cloneSnapshot(snapshot) {
  openCloneForm(snapshot.volume, [snapshotChoice(snapshot)]);
}

/** @param {Snapshot} snapshot */
function snapshotChoice({ name, created }) {
  return { value: name, text: `Snapshot ${name} (${time(created)})` };
}

/**
 * @param {string} volume
 * @param {{ value: string, text: string }[]} choices a snapshot's name, or "" for the volume; the first is preselected
 */
function openCloneForm(volume, choices) {
  openForm({
    title: `Clone ${volume}`,
    content: [
      textField("Name of the clone", "name", { hint: "It is writable at once, and shares unchanged data." }),
      selectField("From", "snapshot", choices),
    ],
    submit: "Clone",
    change: ({ name, snapshot }) => ({
      method: "POST",
      url: snapshot ? path`/v1/volumes/${volume}/snapshots/${snapshot}/clone` : path`/v1/volumes/${volume}/clone`,
      body: /** @satisfies {CloneVolume} */ ({ name }),
    }),
    confirmation: ({ name, snapshot }) => `Cloned ${volume}${snapshot ? `@${snapshot}` : ""} as ${name}.`,
    next: ({ name }) => volumeLink(name),
  });
}

/** @param {Snapshot} snapshot */
export function lockSnapshot({ volume, name }) {
  openForm({
    title: `Lock ${volume}@${name}`,
    content: lockField(),
    submit: "Lock",
    change: ({ span }) => ({
      method: "PUT",
      url: path`/v1/volumes/${volume}/snapshots/${name}/lock`,
      body: /** @satisfies {LockSnapshot} */ ({ seconds: parseSeconds(span) }),
    }),
    confirmation: () => `Locked snapshot ${volume}@${name}.`,
  });
}

/** @param {Snapshot} snapshot */
export function deleteSnapshot({ volume, name, created, ownBytes }) {
  openForm({
    title: `Delete ${volume}@${name}`,
    content: html`<p>The volume's state of ${time(created)} will be lost. This cannot be undone.</p>
      ${ownBytes == null ? nothing : html`<p>This frees ${bytes(ownBytes)} of each replica.</p>`}`,
    submit: "Delete",
    isDestructive: true,
    change: () => ({ method: "DELETE", url: path`/v1/volumes/${volume}/snapshots/${name}` }),
    confirmation: () => `Deleted snapshot ${volume}@${name}.`,
  });
}

/** @param {Snapshot} snapshot */
export async function rollBack({ volume, name, created }) {
  const hosts = await connectedHostsNotice([volume], "Unmount the volume there first.");
  openConfirmation({
    verb: "Roll back",
    subject: `${volume} to ${name}`,
    effect: html`${hosts}<p>The volume returns to its state of ${time(created)}. A new snapshot keeps its present contents.</p>`,
    typedName: volume,
    isDestructive: true,
    change: { method: "POST", url: path`/v1/volumes/${volume}/snapshots/${name}/rollback`, body: {} },
    done: "Rolled back",
  });
}
