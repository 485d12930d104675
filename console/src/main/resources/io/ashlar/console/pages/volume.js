// One volume: its properties, live I/O, mappings and snapshots, and how to attach it.

/** @import { HostGroup, Snapshot, SpacePart, Status, Volume } from "contract" */
/** @import { Target } from "../actions/mappings.js" */
/** @import { Resource } from "../core/polling.js" */
/** @import { Page } from "../core/router.js" */
import { ANY_HOST, mapVolume, targetText, unmapVolume } from "../actions/mappings.js";
import { setPriority, setQos } from "../actions/qos.js";
import { cloneSnapshot, createSnapshot, deleteSnapshot, lockSnapshot, rollBack } from "../actions/snapshots.js";
import { deleteVolume, resizeVolume } from "../actions/volumes.js";
import { attachInstructions } from "../components/attach.js";
import { activityCharts } from "../components/charts.js";
import { stagesTable } from "../components/stages.js";
import { Table } from "../components/table.js";
import {
  action,
  anchor,
  badge,
  card,
  facts,
  ifFound,
  labelChips,
  loaded,
  pageHeading,
  stateBadge,
  volumeAnchor,
} from "../components/widgets.js";
import { History, pollVolumeActivity } from "../core/activity.js";
import { path, request } from "../core/api.js";
import { bytes, qosLimits, time } from "../core/format.js";
import { html, nothing } from "../core/libraries.js";
import { login } from "../core/session.js";

const GROUPS_PAUSE_MILLIS = 15_000;
const STATUS_PAUSE_MILLIS = 60_000;

/** @typedef {{ target: Target, lun: number }} MappingRow */

/** @type {Page} */
export function volumePage({ poller, name }) {
  /** @type {Resource<Volume>} */
  const volume = poller.poll(path`/v1/volumes/${name}`);
  /** @type {Resource<Snapshot[]>} */
  const snapshots = poller.poll(`/v1/snapshots?volume=${encodeURIComponent(name)}`);
  /** @type {Resource<HostGroup[]>} */
  const groups = poller.poll("/v1/host-groups", { pauseMillis: GROUPS_PAUSE_MILLIS });
  /** @type {Resource<Status>} */
  const status = poller.poll("/v1/status", { pauseMillis: STATUS_PAUSE_MILLIS });
  const used = poller.once((signal) => usedBytes(name, signal));
  const history = new History();
  const activity = pollVolumeActivity(poller, name, history);
  const tables = { mappings: mappingsTable(name), snapshots: snapshotsTable() };

  /** @param {Volume} shown */
  const body = (shown) =>
    html`<div class="card">${properties(shown, used)}</div>
      ${card("I/O", activityCharts(history))}
      <div class="columns">
        ${card("Latency by stage", loaded(activity, stagesTable))}
        <div class="stack">
          ${card("Mappings", tables.mappings.render(mappings(shown, groups.data ?? [])))}
          ${card(
            "Snapshots",
            loaded(snapshots, (all) => tables.snapshots.render(all.toReversed())),
          )}
        </div>
      </div>
      ${card(
        "Attach",
        loaded(status, (current) => attachInstructions(shown, current)),
      )}`;
  return () => {
    const shown = ifFound(volume);
    return html`${pageHeading(html`<a href="#/volumes">Volumes</a> / ${name}`, shown && buttons(shown, snapshots.data ?? []))}
    ${loaded(volume, body)}`;
  };
}

/**
 * @param {Volume} volume
 * @param {Snapshot[]} snapshots
 */
function buttons(volume, snapshots) {
  const { name } = volume;
  return [
    action("Map", () => mapVolume(name)),
    action("Resize", () => resizeVolume(volume)),
    action("QoS", () => setQos("volumes", volume)),
    login.session?.identity.project ? nothing : action("Priority", () => setPriority(volume)),
    action("Snapshot", () => createSnapshot(name)),
    action("Clone", () => cloneSnapshot(name, snapshots.toReversed()), {
      disabledReason: snapshots.length > 0 ? undefined : "A clone starts from a snapshot; create one first",
    }),
    action("Delete", () => deleteVolume(volume), { style: "danger" }),
  ];
}

/**
 * Visits the index of every chunk, so a page measures it only once.
 *
 * @param {string} volume
 * @param {AbortSignal} signal
 */
async function usedBytes(volume, signal) {
  let sum = 0;
  /** @type {SpacePart} */
  let part = { bytes: 0, next: 0 };
  while (part.next != null) {
    part = await request("GET", path`/v1/volumes/${volume}/space?offset=${part.next}`, { signal });
    sum += part.bytes;
  }
  return sum;
}

/**
 * @param {Volume} volume
 * @param {Resource<number>} used
 */
function properties(volume, used) {
  const labels = labelChips(volume.labels);
  return facts({
    Health: stateBadge(volume.health),
    Size: bytes(volume.bytes),
    Used: used.error ? "Unknown" : used.data === undefined ? "Measuring…" : bytes(used.data),
    Pool: volume.pool,
    Owner: `Node ${volume.owner}`,
    "Block size": bytes(volume.logicalBlockBytes),
    Encrypted: volume.encrypted ? "Yes" : "No",
    Durability: volume.durability ?? "sync",
    "QoS limits": qosLimits(volume.qos),
    Weight: volume.priority?.weight,
    "Reserved IOPS": volume.priority?.reservedIops ?? undefined,
    "Standby of mirror": volume.standbyOf ? anchor("mirrors", volume.standbyOf) : undefined,
    Reservation: volume.reservations?.type ?? undefined,
    "Write-protected by": volume.writeProtectedBy ?? undefined,
    "Import in progress": volume.imported == null ? undefined : bytes(volume.imported),
    Labels: labels.length > 0 ? labels : undefined,
  });
}

/**
 * A group's mapping is one row, however many hosts the group has.
 *
 * @param {Volume} volume
 * @param {HostGroup[]} groups
 * @returns {MappingRow[]}
 */
function mappings(volume, groups) {
  /** @type {(kind: Target["kind"], name: string, lun: number) => MappingRow} */
  const row = (kind, name, lun) => ({ target: { kind, name }, lun });
  return [
    ...(volume.anyHostLun == null ? [] : [{ target: ANY_HOST, lun: volume.anyHostLun }]),
    ...groups.flatMap((group) =>
      group.mappings.filter((each) => each.volume === volume.name).map(({ lun }) => row("group", group.name, lun)),
    ),
    ...volume.mappings.filter(({ group }) => !group).map(({ host, lun }) => row("host", host, lun)),
  ];
}

/**
 * @param {string} volume
 * @returns {Table<MappingRow>}
 */
function mappingsTable(volume) {
  return new Table({
    noun: "mappings",
    pageRows: 10,
    empty: "No host can use this volume yet.",
    key: ({ target }) => `${target.kind} ${target.name}`,
    columns: [
      { title: "Mapped to", kind: "text", cell: ({ target }) => targetText(target) },
      { title: "LUN", kind: "number", cell: ({ lun }) => lun },
      {
        title: "Actions",
        kind: "buttons",
        cell: ({ target }) => action("Unmap", () => unmapVolume(volume, target), { subject: targetText(target) }),
      },
    ],
  });
}

/** @returns {Table<Snapshot>} */
function snapshotsTable() {
  return new Table({
    noun: "snapshots",
    pageRows: 10,
    key: (snapshot) => snapshot.name,
    searchText: ({ name, created }) => `${name} ${time(created)}`,
    columns: [
      { title: "Name", kind: "text", cell: snapshotName, sortKey: (snapshot) => snapshot.name },
      { title: "Created", kind: "time", cell: ({ created }) => time(created), sortKey: ({ created }) => created },
      { title: "Actions", kind: "buttons", cell: snapshotButtons },
    ],
  });
}

/** @param {Snapshot} snapshot */
function snapshotName({ name, isProtected, lockedUntil, clones }) {
  return html`${name} ${isProtected ? badge("Protected", "info") : nothing}
  ${lockedUntil ? badge(`Locked until ${time(lockedUntil)}`, "info") : nothing}
  ${clones.length > 0 ? html`<small>Clones: ${clones.map((clone) => html`${volumeAnchor(clone)} `)}</small>` : nothing}`;
}

/** @param {Snapshot} snapshot */
function snapshotButtons(snapshot) {
  return [
    action("Clone", () => cloneSnapshot(snapshot.volume, [snapshot]), { subject: snapshot.name }),
    action("Roll back", () => rollBack(snapshot), { subject: snapshot.name }),
    action("Lock", () => lockSnapshot(snapshot), { subject: snapshot.name }),
    action("Delete", () => deleteSnapshot(snapshot), { style: "danger", subject: snapshot.name }),
  ];
}
