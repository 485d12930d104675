// The pools and their settings.

/** @import { Pool } from "contract" */
/** @import { Resource } from "../core/polling.js" */
/** @import { Page } from "../core/router.js" */
import { createPool, deletePool, editPool } from "../actions/pools.js";
import { limitPool, setLatencyTarget } from "../actions/qos.js";
import { Table } from "../components/table.js";
import { action, anchor, pageHeading, remark } from "../components/widgets.js";
import { number, qosLimits } from "../core/format.js";
import { html, nothing } from "../core/libraries.js";

/** @type {Table<Pool>} */
const table = new Table({
  noun: "pools",
  key: ({ id }) => id,
  columns: [
    { title: "Pool", cell: ({ name }) => anchor("pools", name), sortKey: ({ name }) => name },
    { title: "Replicas", kind: "number", cell: redundancyOf },
    { title: "Minimum in sync", kind: "number", cell: ({ inSyncMin }) => inSyncMin },
    { title: "Placement groups", kind: "number", cell: ({ placementGroups }) => number(placementGroups) },
    { title: "Layout", kind: "text", cell: layoutOf },
    { title: "Volumes", kind: "number", cell: ({ volumes }) => number(volumes) },
    { title: "Compression", cell: ({ compression }) => compression },
    { title: "QoS limits", cell: qosOf },
    {
      title: "Actions",
      kind: "buttons",
      cell: (pool) => [
        action("Edit", () => editPool(pool.name), { subject: pool.name, needsAdmin: true }),
        action("QoS", () => limitPool(pool.name), { subject: pool.name }),
        action("Latency", () => setLatencyTarget(pool.name), { subject: pool.name }),
        action("Delete", () => deletePool(pool.name), {
          subject: pool.name,
          needsAdmin: true,
          style: "danger",
          disabledReason: pool.volumes > 0 ? "The pool has volumes" : undefined,
        }),
      ],
    },
  ],
});

/** @param {Pool} pool */
function qosOf({ qos, latencyTargetMicros: micros }) {
  return html`${qosLimits(qos)}${remark(micros ? `latency target ${micros / 1000} ms` : null)}`;
}

/** @param {Pool} pool */
function redundancyOf({ replicas, coding }) {
  return html`${replicas}${coding ? html`<small>Cold data: ${coding.code ?? "decoding"}</small>` : nothing}`;
}

/** @param {Pool} pool */
function layoutOf({ layout }) {
  if (!layout) {
    return "Any disks";
  }
  const { sites, deviceClass, fragmentClass, misplacedGroups } = layout;
  const where = sites.length > 0 ? ` in ${sites.join(" and ")}` : "";
  const fragments = fragmentClass ? `, fragments on ${fragmentClass}` : "";
  const moving = misplacedGroups > 0 ? `${number(misplacedGroups)} groups have yet to move` : null;
  return html`${deviceClass ?? "Any"} disks${where}${fragments}${remark(moving)}`;
}

/** @type {Page} */
export function poolsPage({ poller }) {
  /** @type {Resource<Pool[]>} */
  const pools = poller.poll("/v1/pools");
  return () =>
    html`${pageHeading("Pools", action("Create pool", createPool, { style: "primary", needsAdmin: true }))}
      <div class="card">${table.renderLoaded(pools)}</div>`;
}
