// The table of snapshots, of one volume or of all.

/** @import { Snapshot, Usage, Volume } from "contract" */
/** @import { Column } from "./table.js" */
import { deleteSnapshots, lockSnapshots } from "../actions/bulk.js";
import { cloneSnapshot, deleteSnapshot, lockSnapshot, rollBack } from "../actions/snapshots.js";
import { bytes, time } from "../core/format.js";
import { html, nothing } from "../core/libraries.js";
import { usageColumn } from "../core/usage.js";
import { Table } from "./table.js";
import { action, badge, volumeAnchor } from "./widgets.js";

/**
 * A deleted volume that is kept for its snapshots or clones has an id in place of its name.
 *
 * @param {string} reference
 */
function isDeleted(reference) {
  return reference.startsWith("id:");
}

/** @param {string} reference */
export function volumeReference(reference) {
  return isDeleted(reference) ? html`<span title=${reference}>A deleted volume</span>` : volumeAnchor(reference);
}

/** @param {Volume | undefined} volume */
export function standbyReason(volume) {
  return volume?.standbyOf ? "It is a mirror's copy; change its source" : undefined;
}

/**
 * @param {Snapshot[]} snapshots
 * @param {Usage | undefined} usage
 * @returns {Snapshot[]} newest first
 */
export function snapshotRows(snapshots, usage) {
  const byName = new Map((usage?.snapshots ?? []).map(({ volume, name, ownBytes }) => [`${volume}@${name}`, ownBytes]));
  return snapshots
    .map((snapshot) => ({ ...snapshot, ownBytes: byName.get(`${snapshot.volume}@${snapshot.name}`) }))
    .sort((a, b) => Date.parse(a.created) - Date.parse(b.created))
    .reverse();
}

/**
 * @param {(name: string) => Volume | undefined} volumeNamed
 * @param {boolean} isOfOneVolume
 * @returns {Table<Snapshot>}
 */
export function snapshotsTable(volumeNamed, isOfOneVolume) {
  /** @param {Snapshot} snapshot */
  const label = ({ volume, name }) => (isOfOneVolume ? name : `${volume}@${name}`);
  /** @type {Column<Snapshot>[]} */
  const volumeColumns = [
    { title: "Volume", kind: "text", cell: ({ volume }) => volumeReference(volume), sortKey: ({ volume }) => volume },
    { title: "Size", kind: "number", cell: (each) => bytes(each.bytes), sortKey: (each) => each.bytes },
  ];
  return new Table({
    noun: "snapshots",
    pageRows: isOfOneVolume ? 10 : 25,
    key: ({ volumeIdentity, id, name }) => `${volumeIdentity} ${id} ${name}`,
    bulk: {
      name: label,
      actions: (snapshots) => [
        action("Lock", () => lockSnapshots(snapshots), { subject: "selected" }),
        action("Delete", () => deleteSnapshots(snapshots), {
          subject: "selected",
          style: "danger",
          disabledReason: snapshots.every(keptReason) ? "None of them can be deleted" : undefined,
        }),
      ],
    },
    searchText: (snapshot) => `${label(snapshot)} ${time(snapshot.created)}`,
    columns: [
      { title: "Name", kind: "text", cell: snapshotName, sortKey: (snapshot) => snapshot.name },
      ...(isOfOneVolume ? [] : volumeColumns),
      {
        title: "Created",
        kind: "time",
        cell: ({ created }) => time(created),
        sortKey: ({ created }) => Date.parse(created),
      },
      usageColumn("Deleting frees", (/** @type {Snapshot} */ { ownBytes }) => ownBytes ?? undefined),
      { title: "Actions", kind: "buttons", cell: (each) => buttons(each, label(each), volumeNamed(each.volume)) },
    ],
  });
}

/** @param {Snapshot} snapshot */
function snapshotName({ name, isProtected, lockedUntil, clones }) {
  return html`${name} ${isProtected ? badge("Protected", "info") : nothing}
  ${lockedUntil ? badge(`Locked until ${time(lockedUntil)}`, "info") : nothing}
  ${clones.length > 0 ? html`<small>Clones: ${clones.map((clone) => html`${volumeReference(clone)} `)}</small>` : nothing}`;
}

/**
 * Why a snapshot cannot be deleted, if so.
 *
 * @param {Snapshot} snapshot
 */
function keptReason({ lockedUntil, isProtected, clones }) {
  if (lockedUntil) {
    return "It is locked";
  }
  if (isProtected) {
    return "It is protected";
  }
  return clones.length > 0 ? "Clones depend on it" : undefined;
}

/**
 * @param {Snapshot} snapshot
 * @param {string} subject
 * @param {Volume | undefined} volume
 */
function buttons(snapshot, subject, volume) {
  return [
    action("Clone", () => cloneSnapshot(snapshot), { subject }),
    action("Roll back", () => rollBack(snapshot), {
      subject,
      disabledReason: isDeleted(snapshot.volume) ? "Its volume is deleted" : standbyReason(volume),
    }),
    action("Lock", () => lockSnapshot(snapshot), { subject }),
    action("Delete", () => deleteSnapshot(snapshot), {
      subject,
      style: "danger",
      disabledReason: keptReason(snapshot),
    }),
  ];
}
