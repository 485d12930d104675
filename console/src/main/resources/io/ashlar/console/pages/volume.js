// One volume: its properties, protection, I/O, mappings and snapshots, and how to attach it.

/** @import { Host, HostGroup, Protection, Snapshot, Status, Usage, Volume } from "contract" */
/** @import { VolumeMapping } from "../core/mappings.js" */
/** @import { Resource } from "../core/polling.js" */
/** @import { Page } from "../core/router.js" */
import { mapVolume, unmapVolume } from "../actions/mappings.js";
import { limitVolume, setPriority } from "../actions/qos.js";
import { cloneVolume, createSnapshot } from "../actions/snapshots.js";
import { deleteVolume, renameVolume, resizeVolume } from "../actions/volumes.js";
import { AttachInstructions } from "../components/attach.js";
import { ioCard } from "../components/history.js";
import { Lineage } from "../components/lineage.js";
import { protectionFacts } from "../components/protection.js";
import { snapshotRows, snapshotsTable, standbyReason } from "../components/snapshots.js";
import { stagesTable } from "../components/stages.js";
import { stallOf, volumeHealth } from "../components/stalls.js";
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
  remark,
} from "../components/widgets.js";
import { pollVolumeActivity, RecentActivity } from "../core/activity.js";
import { path } from "../core/api.js";
import { bytes, count, qosLimits, sentence } from "../core/format.js";
import { html, nothing } from "../core/libraries.js";
import { mappingsOf, targetText } from "../core/mappings.js";
import { login } from "../core/session.js";
import { pollSnapshotUsage, usageCaveat } from "../core/usage.js";

const HOSTS_PAUSE_MILLIS = 15_000;
const STATUS_PAUSE_MILLIS = 60_000;

/** @typedef {VolumeMapping & { volume: Volume, fenced: string[] }} MappingRow */

/** @type {Page} */
export function volumePage({ poller, name }) {
  /** @type {Resource<Volume>} */
  const volume = poller.poll(path`/v1/volumes/${name}`);
  /** @type {Resource<Snapshot[]>} */
  const snapshots = poller.poll(`/v1/snapshots?volume=${encodeURIComponent(name)}`);
  /** @type {Resource<Host[]>} */
  const hosts = poller.poll("/v1/hosts", { pauseMillis: HOSTS_PAUSE_MILLIS });
  /** @type {Resource<HostGroup[]>} */
  const groups = poller.poll("/v1/host-groups", { pauseMillis: HOSTS_PAUSE_MILLIS });
  /** @type {Resource<Status>} */
  const status = poller.poll("/v1/status", { pauseMillis: STATUS_PAUSE_MILLIS });
  const usage = pollSnapshotUsage(poller, name);
  /** @type {Resource<Protection>} */
  const protection = poller.poll(path`/v1/volumes/${name}/protection`);
  const recent = new RecentActivity();
  const activity = pollVolumeActivity(poller, name, recent);
  const io = ioCard("I/O", poller, path`/v1/volumes/${name}/history`, recent);
  const tables = { mappings: mappingsTable(), snapshots: snapshotsTable(() => volume.data, true) };
  const lineage = new Lineage(poller);
  const attach = new AttachInstructions();

  /** @param {Volume} shown */
  const body = (shown) => {
    const relatives = status.data ? lineage.facts(shown, snapshots.data ?? [], status.data.volumes) : {};
    return html`${stallNotice(shown)}
      <div class="card">${properties(shown, usage.data, relatives)} ${remark(usageCaveat(usage))}</div>
      ${card("Protection", loaded(protection, protectionFacts))} ${io()}
      ${card(
        "Snapshots",
        loaded(snapshots, (all) => tables.snapshots.render(snapshotRows(all, usage.data))),
      )}
      <div class="columns">
        ${card("Latency by stage", loaded(activity, stagesTable))}
        ${card(
          "Mappings",
          loaded(groups, (all) => tables.mappings.render(mappingRows(shown, all, hosts.data ?? []))),
        )}
      </div>
      ${card(
        "Attach",
        loaded(status, (current) => loaded(hosts, (all) => attach.render(shown, current, all))),
      )}`;
  };
  return () => {
    const shown = ifFound(volume);
    return html`${pageHeading(html`<a href="#/volumes">Volumes</a> / ${name}`, shown && buttons(shown, snapshots.data ?? [], protection.data))}
    ${loaded(volume, body)}`;
  };
}

/**
 * @param {Volume} volume
 * @param {Snapshot[]} snapshots
 * @param {Protection | undefined} protection
 */
function buttons(volume, snapshots, protection) {
  return [
    action("Map", () => mapVolume(volume)),
    action("Rename", () => renameVolume(volume), { disabledReason: standbyReason(volume) }),
    action("Resize", () => resizeVolume(volume), { disabledReason: standbyReason(volume) }),
    action("QoS", () => limitVolume(volume)),
    login.session?.identity.project ? nothing : action("Priority", () => setPriority(volume)),
    action("Snapshot", () => createSnapshot(volume)),
    action("Clone", () => cloneVolume(volume, snapshots.toReversed()), {
      disabledReason: snapshots.length > 0 ? undefined : standbyReason(volume),
    }),
    action("Delete", () => deleteVolume(volume), {
      style: "danger",
      disabledReason: protection?.mirror
        ? "Take it out of its mirror first"
        : snapshots.some(({ lockedUntil }) => lockedUntil)
          ? "It has a locked snapshot"
          : undefined,
    }),
  ];
}

/** @param {Volume} volume */
function stallNotice({ name }) {
  const stall = stallOf(name);
  return stall
    ? html`<p class="notice critical"><strong>${sentence(stall.message)}</strong> ${sentence(stall.effect)} ${sentence(stall.remedy)}</p>`
    : nothing;
}

/**
 * @param {Volume} volume
 * @param {Usage | undefined} usage
 * @param {Record<string, unknown>} relatives
 */
function properties(volume, usage, relatives) {
  const used = usage?.volumes[0];
  const labels = labelChips(volume.labels);
  return facts({
    Health: volumeHealth(volume),
    Size: bytes(volume.bytes),
    Data: html`${bytes(used?.dataBytes)}${remark(used?.isShared ? "without what it shares with its source" : null)}`,
    "Snapshots add": bytes(used?.snapshotBytes),
    Pool: login.session?.identity.project ? volume.pool : anchor("pools", volume.pool),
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
    ...relatives,
    Labels: labels.length > 0 ? labels : undefined,
  });
}

/**
 * @param {Volume} volume
 * @param {HostGroup[]} groups
 * @param {Host[]} hosts
 * @returns {MappingRow[]}
 */
function mappingRows(volume, groups, hosts) {
  const fenced = hosts.filter((host) => host.fenced).map(({ name }) => name);
  return mappingsOf(volume, groups).map((mapping) => ({
    ...mapping,
    volume,
    fenced: mapping.target.kind === "any" ? fenced : fenced.filter((host) => mapping.hosts.includes(host)),
  }));
}

/** @returns {Table<MappingRow>} */
function mappingsTable() {
  return new Table({
    noun: "mappings",
    pageRows: 10,
    empty: "No host can use this volume yet.",
    key: ({ target }) => `${target.kind} ${target.name}`,
    columns: [
      { title: "Mapped to", kind: "text", cell: mappedTo },
      { title: "LUN", kind: "number", cell: ({ lun }) => lun },
      { title: "Access", kind: "text", cell: access },
      {
        title: "Actions",
        kind: "buttons",
        cell: ({ volume, target }) =>
          action("Unmap", () => unmapVolume(volume, target), { subject: targetText(target) }),
      },
    ],
  });
}

/** @param {MappingRow} mapping */
function mappedTo({ target, hosts }) {
  if (target.kind === "host") {
    return anchor("hosts", target.name);
  }
  const size = hosts.length > 0 ? count(hosts.length, "host") : "No hosts yet";
  return html`${targetText(target)}${target.kind === "group" ? html`<small>${size}</small>` : nothing}`;
}

/** @param {MappingRow} mapping */
function access({ target, readOnly, exclusive, fenced }) {
  return html`${readOnly ? "Read-only" : "Read and write"}${exclusive ? ", exclusive" : nothing}
  ${fenced.length > 0 ? badge("Fenced", "critical") : nothing}
  ${fenced.length > 0 && target.kind !== "host" ? html`<small>${fenced.join(", ")}</small>` : nothing}`;
}
