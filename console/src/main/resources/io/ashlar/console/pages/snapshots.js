// The snapshots of all volumes.

/** @import { Snapshot, Volume } from "contract" */
/** @import { Resource } from "../core/polling.js" */
/** @import { Page } from "../core/router.js" */
import { snapshotRows, snapshotsTable } from "../components/snapshots.js";
import { loaded, pageHeading, remark } from "../components/widgets.js";
import { html } from "../core/libraries.js";
import { pollSnapshotUsage, usageCaveat } from "../core/usage.js";

/** The lists are long. */
const PAUSE_MILLIS = 30_000;

/** @type {Page} */
export function snapshotsPage({ poller }) {
  /** @type {Resource<Snapshot[]>} */
  const snapshots = poller.poll("/v1/snapshots", { pauseMillis: PAUSE_MILLIS });
  /** @type {Resource<Volume[]>} */
  const volumes = poller.poll("/v1/volumes", { pauseMillis: PAUSE_MILLIS });
  const usage = pollSnapshotUsage(poller);
  const table = snapshotsTable((name) => volumes.data?.find((volume) => volume.name === name), false);
  return () =>
    html`${pageHeading("Snapshots")}
      <div class="card">
        ${loaded(snapshots, (all) => table.render(snapshotRows(all, usage.data)))} ${remark(usageCaveat(usage))}
      </div>`;
}
