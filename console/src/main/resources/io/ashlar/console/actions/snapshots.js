// Forms that create, clone, restore and delete snapshots.

/** @import { CloneVolume, CreateSnapshot, LockSnapshot, Snapshot } from "contract" */
import { connectedHostsNotice } from "../components/connected.js";
import { selectField, textField } from "../components/fields.js";
import { openConfirmation, openForm } from "../components/form.js";
import { path } from "../core/api.js";
import { time } from "../core/format.js";
import { html } from "../core/libraries.js";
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
 * @param {string} volume
 * @param {Snapshot[]} snapshots to choose from; the first is preselected
 */
export function cloneSnapshot(volume, snapshots) {
  const choices = snapshots.map(({ name, created }) => ({ value: name, text: `${name} (${time(created)})` }));
  openForm({
    title: `Clone ${volume}`,
    content: [
      textField("Name of the clone", "name", { hint: "It is writable at once, and shares unchanged data." }),
      selectField("From snapshot", "snapshot", choices),
    ],
    submit: "Clone",
    change: ({ name, snapshot }) => ({
      method: "POST",
      url: path`/v1/volumes/${volume}/snapshots/${snapshot}/clone`,
      body: /** @satisfies {CloneVolume} */ ({ name }),
    }),
    confirmation: ({ name, snapshot }) => `Cloned ${volume}@${snapshot} as ${name}.`,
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
export function deleteSnapshot({ volume, name, created }) {
  openForm({
    title: `Delete ${volume}@${name}`,
    content: html`<p>The volume's state of ${time(created)} will be lost. This cannot be undone.</p>`,
    submit: "Delete",
    isDestructive: true,
    change: () => ({ method: "DELETE", url: path`/v1/volumes/${volume}/snapshots/${name}` }),
    confirmation: () => `Deleted snapshot ${volume}@${name}.`,
  });
}

/** @param {Snapshot} snapshot */
export async function rollBack({ volume, name, created }) {
  const hosts = await connectedHostsNotice([volume], "A mounted file system would be corrupted. Unmount it first.");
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
