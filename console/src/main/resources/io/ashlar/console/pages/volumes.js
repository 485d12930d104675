// The list of volumes.

/** @import { Activity, HostGroup, Status, Volume, VolumeUsage } from "contract" */
/** @import { VolumeMapping } from "../core/mappings.js" */
/** @import { Rates } from "../core/activity.js" */
/** @import { Resource } from "../core/polling.js" */
/** @import { Page } from "../core/router.js" */
import { deleteVolumes, limitVolumes, mapVolumes, snapshotVolumes, unmapVolumes } from "../actions/bulk.js";
import { createVolume } from "../actions/volumes.js";
import { volumeHealth } from "../components/stalls.js";
import { compare, Table } from "../components/table.js";
import { action, labelChips, labelTexts, loaded, pageHeading, remark, volumeAnchor } from "../components/widgets.js";
import { pollClusterActivity, rates } from "../core/activity.js";
import { bytes, bytesPerSecond, count, millis, number } from "../core/format.js";
import { html } from "../core/libraries.js";
import { mappingsOf } from "../core/mappings.js";
import { pollUsage, usageCaveat, usageColumn, withUsage } from "../core/usage.js";

/** @typedef {Volume & Partial<Rates> & { usage?: VolumeUsage, targets: VolumeMapping[] }} Row */

const GROUPS_PAUSE_MILLIS = 15_000;

/** @type {Table<Row>} */
const table = new Table({
  noun: "volumes",
  empty: "There are no volumes yet.",
  key: (row) => row.id,
  searchText: (row) =>
    [
      row.name,
      row.pool,
      row.health,
      ...labelTexts(row.labels),
      ...row.targets.flatMap(({ target, hosts }) => [target.name, ...hosts]),
    ].join(" "),
  bulk: { name: ({ name }) => name, actions: bulkButtons },
  columns: [
    {
      title: "Name",
      kind: "text",
      cell: (row) => html`${volumeAnchor(row.name)} ${labelChips(row.labels)}`,
      sortKey: (row) => row.name,
    },
    { title: "Health", cell: volumeHealth, sortKey: (row) => row.health },
    { title: "Size", kind: "number", cell: (row) => bytes(row.bytes), sortKey: (row) => row.bytes },
    usageColumn("Data", (/** @type {Row} */ row) => row.usage?.dataBytes),
    usageColumn("Snapshots", (/** @type {Row} */ row) => row.usage?.snapshotBytes),
    { title: "Pool", cell: (row) => row.pool, sortKey: (row) => row.pool },
    { title: "Owner", cell: (row) => `Node ${row.owner}`, sortKey: (row) => row.owner },
    { title: "Mapped to", cell: mappedTo, sortKey: mappedTo },
    { title: "IOPS", kind: "number", cell: (row) => number(row.iops), sortKey: (row) => row.iops ?? 0 },
    {
      title: "Throughput",
      kind: "number",
      cell: (row) => bytesPerSecond(row.bytesPerSecond),
      sortKey: (row) => row.bytesPerSecond ?? 0,
    },
    {
      title: "Latency",
      kind: "number",
      cell: (row) => millis(row.latencyMillis),
      sortKey: (row) => row.latencyMillis ?? 0,
    },
  ],
});

/** @type {Page} */
export function volumesPage({ poller }) {
  /** @type {Resource<Status>} unlike /v1/volumes, this is answered without a quorum */
  const status = poller.poll("/v1/status", {
    onData: ({ volumes }) => volumes.sort((a, b) => compare(a.name, b.name)),
  });
  /** @type {Resource<HostGroup[]>} */
  const groups = poller.poll("/v1/host-groups", { pauseMillis: GROUPS_PAUSE_MILLIS });
  const activity = pollClusterActivity(poller);
  const usage = pollUsage(poller);
  table.clearSelection();
  return () => {
    const create = action("Create volume", () => createVolume(status.data?.pools ?? []), {
      style: "primary",
      disabledReason: status.data ? undefined : "Loading",
    });
    return html`${pageHeading("Volumes", create)}
      <div class="card">
        ${loaded(status, ({ volumes }) => table.render(rows(withUsage(volumes, usage), activity, groups.data ?? [])))}
        ${remark(usageCaveat(usage))}
      </div>`;
  };
}

/** @param {Row[]} volumes */
function bulkButtons(volumes) {
  const subject = "selected";
  const isAnyMapped = volumes.some((volume) => volume.targets.length > 0);
  return [
    action("Snapshot", () => snapshotVolumes(volumes), { subject }),
    action("Map", () => mapVolumes(volumes), { subject }),
    action("Unmap", () => unmapVolumes(volumes), {
      subject,
      disabledReason: isAnyMapped ? undefined : "None is mapped",
    }),
    action("QoS", () => limitVolumes(volumes), { subject }),
    action("Delete", () => deleteVolumes(volumes), { subject, style: "danger" }),
  ];
}

/**
 * @param {Volume[]} volumes
 * @param {Resource<Activity>} activity
 * @param {HostGroup[]} groups
 */
function rows(volumes, { data, error }, groups) {
  const measured = error ? [] : (data?.volumes ?? []).filter(({ unmeasured }) => !unmeasured);
  const byName = new Map(measured.map(({ volume, reads, writes }) => [volume, rates([reads, writes])]));
  return volumes.map((volume) => ({ ...volume, ...byName.get(volume.name), targets: mappingsOf(volume, groups) }));
}

/** @param {Row} volume */
function mappedTo({ anyHostLun, mappings, targets }) {
  if (anyHostLun != null) {
    return "Any host";
  }
  const emptyGroups = targets.filter(({ hosts }) => hosts.length === 0).length;
  const parts = [
    mappings.length > 0 && count(mappings.length, "host"),
    emptyGroups > 0 && count(emptyGroups, "empty group"),
  ];
  return parts.filter(Boolean).join(", ") || "No host";
}
