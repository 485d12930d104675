// The space that volumes and snapshots use.

/** @import { Usage, VolumeUsage } from "contract" */
/** @import { Poller, Resource } from "./polling.js" */
import { age, bytes } from "./format.js";

/** Each request makes the nodes count what has changed. */
const PAUSE_MILLIS = 60_000;
const AGE_SECONDS_UNMENTIONED = 60;

/**
 * @param {Poller} poller
 * @returns {Resource<Usage>}
 */
export function pollUsage(poller) {
  return poller.poll("/v1/usage", { pauseMillis: PAUSE_MILLIS });
}

/**
 * @param {Poller} poller
 * @param {string} [volume] all if absent
 * @returns {Resource<Usage>}
 */
export function pollSnapshotUsage(poller, volume) {
  const query = volume === undefined ? "" : `&volume=${encodeURIComponent(volume)}`;
  return poller.poll(`/v1/usage?snapshots=true${query}`, { pauseMillis: PAUSE_MILLIS });
}

/**
 * Adds the figures that are known.
 *
 * @template {{ id: number }} Row
 * @param {Row[]} volumes
 * @param {Resource<Usage>} usage
 * @returns {(Row & { usage?: VolumeUsage })[]}
 */
export function withUsage(volumes, { data }) {
  const byId = new Map((data?.volumes ?? []).map((each) => [each.id, each]));
  return volumes.map((volume) => ({ ...volume, usage: byId.get(volume.id) }));
}

/**
 * A column of sizes, some of which may be unknown.
 *
 * @template Row
 * @param {string} title
 * @param {(row: Row) => number | undefined} value
 */
export function usageColumn(title, value) {
  return {
    title,
    kind: /** @type {const} */ ("number"),
    cell: (/** @type {Row} */ row) => bytes(value(row)),
    sortKey: (/** @type {Row} */ row) => value(row) ?? -1,
  };
}

/**
 * Why the figures are not exact, if so.
 *
 * @param {Resource<Usage>} usage
 */
export function usageCaveat({ data, error }) {
  if (error) {
    return `the used space is not current: ${error.message}`;
  }
  if (data?.isEstimate) {
    return "the used space is estimated or unknown, because some placement groups are not counted yet";
  }
  return data && data.ageSeconds > AGE_SECONDS_UNMENTIONED
    ? `the used space is up to ${age(data.ageSeconds)} old, and is being counted`
    : null;
}
