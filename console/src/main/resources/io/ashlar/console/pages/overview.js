// The cluster at a glance: health, capacity and I/O.

import { catchUpCard } from "../components/catch-up.js";
import { conditions } from "../components/conditions.js";
/** @import { Activity, Capacity, PoolCapacity, Status } from "contract" */
/** @import { Rates } from "../core/activity.js" */
/** @import { Resource } from "../core/polling.js" */
/** @import { Page } from "../core/router.js" */
import { capacityCard, ioCard } from "../components/history.js";
import { Table } from "../components/table.js";
import { anchor, bar, card, loaded, pageHeading, volumeAnchor } from "../components/widgets.js";
import { clusterActivity, pollClusterActivity, rates } from "../core/activity.js";
import { bytes, bytesPerSecond, millis, number } from "../core/format.js";
import { html } from "../core/libraries.js";

const BUSIEST_COUNT = 5;
const CAPACITY_PAUSE_MILLIS = 30_000;

/** @type {Table<PoolCapacity>} */
const poolsTable = new Table({
  noun: "pools",
  pageRows: 10,
  key: (pool) => pool.name,
  columns: [
    { title: "Pool", cell: (pool) => anchor("pools", pool.name) },
    { title: "Replicas", kind: "number", cell: (pool) => pool.replicas },
    { title: "Used, raw", kind: "number", cell: (pool) => bytes(pool.usedBytes) },
    { title: "Replicated", kind: "number", cell: (pool) => bytes(pool.replicatedBytes ?? 0) },
    { title: "Encoded", kind: "number", cell: (pool) => bytes(pool.encoded?.liveBytes ?? 0) },
    { title: "Deleted, in stripes", kind: "number", cell: (pool) => bytes(pool.encoded?.deadBytes ?? 0) },
    { title: "Free for hosts", kind: "number", cell: (pool) => bytes(pool.leftBytes) },
  ],
});

/** @type {Table<Rates & { name: string }>} */
const busiestTable = new Table({
  noun: "busiest volumes",
  empty: "No host is reading or writing.",
  key: (row) => row.name,
  columns: [
    { title: "Volume", cell: (row) => volumeAnchor(row.name) },
    { title: "IOPS", kind: "number", cell: (row) => number(row.iops) },
    { title: "Throughput", kind: "number", cell: (row) => bytesPerSecond(row.bytesPerSecond) },
    { title: "Latency", kind: "number", cell: (row) => millis(row.latencyMillis) },
  ],
});

/** @type {Page} */
export function overviewPage({ poller, session }) {
  /** @type {Resource<Status>} */
  const status = poller.poll("/v1/status");
  /** @type {Resource<Capacity>} */
  const capacity = poller.poll("/v1/capacity", { pauseMillis: CAPACITY_PAUSE_MILLIS });
  const activity = pollClusterActivity(poller);
  const io = ioCard("I/O of all volumes", poller, "/v1/history", clusterActivity);
  const space = capacityCard(poller, capacity);
  return () =>
    html`${pageHeading("Overview")} ${loaded(status, (current) => html`${tiles(current)} ${catchUpCard(current)}`)}
      ${card("Health", loaded(session.health, conditions))}
      ${io()} ${space()}
      <div class="columns">
        ${card("Busiest volumes", loaded(activity, busiest))}
        ${card(
          "Pools",
          loaded(capacity, ({ pools }) => poolsTable.render(pools)),
        )}
      </div>`;
}

/** @param {Status} status */
function tiles({ nodes, volumes, placementGroups: groups, space, leader }) {
  const upCount = nodes.filter((node) => node.up).length;
  const provisioned = volumes.reduce((sum, volume) => sum + volume.bytes, 0);
  const groupsTone = groups.unavailable > 0 ? "critical" : groups.degraded > 0 ? "warning" : "good";
  return html`<dl class="tiles">
    ${tile(
      "Nodes up",
      `${upCount} of ${nodes.length}`,
      leader ? `Node ${leader} is the Raft leader` : "No Raft leader",
      bar(upCount, nodes.length, upCount < nodes.length ? "warning" : "good"),
    )}
    ${tile(
      "Healthy groups",
      `${number(groups.healthy)} of ${number(groups.total)}`,
      `${groups.degraded} degraded, ${groups.unavailable} unavailable`,
      bar(groups.healthy, groups.total, groupsTone),
    )}
    ${tile("Raw capacity used", bytes(space.usedBytes), `of ${bytes(space.capacityBytes)}`, bar(space.usedBytes, space.capacityBytes))}
    ${tile("Volumes", number(volumes.length), `${bytes(provisioned)} provisioned`)}
  </dl>`;
}

/**
 * @param {string} title
 * @param {string} value
 * @param {string} detail
 * @param {unknown} [gauge]
 */
function tile(title, value, detail, gauge) {
  return html`<div class="card"><dt>${title}</dt><dd><strong>${value}</strong><small>${detail}</small>${gauge}</dd></div>`;
}

/** @param {Activity} activity */
function busiest({ volumes }) {
  return busiestTable.render(
    volumes
      .map(({ volume, reads, writes }) => ({ name: volume, ...rates([reads, writes]) }))
      .filter((row) => row.iops > 0)
      .sort((a, b) => b.iops - a.iops)
      .slice(0, BUSIEST_COUNT),
  );
}
