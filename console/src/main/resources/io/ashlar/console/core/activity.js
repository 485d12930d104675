// Live I/O statistics, from when the console first asks.

/** @import { Activity, IoActivity, VolumeActivity } from "contract" */
/** @import { Poller, Resource } from "./polling.js" */
import { path } from "./api.js";

const KEPT_SECONDS = 300;

/** Samples that lie further apart are not joined by a line. */
const GAP_SECONDS = 15;

/** @typedef {{ iops: number, bytesPerSecond: number, latencyMillis: number | null }} Rates */
/** @typedef {{ seconds: number, reads?: Rates, writes?: Rates }} Sample without rates for a gap */

/**
 * The sum of several kinds of commands, or of several nodes.
 *
 * @param {IoActivity[]} parts
 * @returns {Rates}
 */
export function rates(parts) {
  /** @param {(part: IoActivity) => number} value */
  const sum = (value) => parts.reduce((total, part) => total + value(part), 0);
  const iops = sum((part) => part.perSecond);
  return {
    iops,
    bytesPerSecond: sum((part) => part.bytesPerSecond),
    latencyMillis: iops === 0 ? null : sum((part) => part.perSecond * (part.meanMillis ?? 0)) / iops,
  };
}

export class RecentActivity {
  /** @type {Sample[]} a new array after each change */
  samples = [];

  /**
   * @param {{ reads: IoActivity, writes: IoActivity }[]} sources
   * @param {VolumeActivity[]} volumes if one of them was not measured, the sample is a gap
   */
  add(sources, volumes) {
    const seconds = Date.now() / 1000;
    const kept = this.samples.filter((sample) => sample.seconds > seconds - KEPT_SECONDS);
    const last = kept.at(-1);
    if (last && seconds - last.seconds > GAP_SECONDS) {
      kept.push({ seconds: last.seconds + 1 });
    }
    const reads = rates(sources.map((source) => source.reads));
    const writes = rates(sources.map((source) => source.writes));
    this.samples = [...kept, volumes.some(({ unmeasured }) => unmeasured) ? { seconds } : { seconds, reads, writes }];
  }
}

export const clusterActivity = new RecentActivity();

/**
 * The node measures for the given seconds before it answers, which paces these requests.
 *
 * @param {Poller} poller
 * @returns {Resource<Activity>}
 */
export function pollClusterActivity(poller) {
  return poller.poll("/v1/statistics?seconds=3", {
    pauseMillis: 2000,
    onData: (activity) => clusterActivity.add(activity.nodes, activity.volumes),
  });
}

/**
 * @param {Poller} poller
 * @param {string} volume
 * @param {RecentActivity} recent
 * @returns {Resource<VolumeActivity>}
 */
export function pollVolumeActivity(poller, volume, recent) {
  return poller.poll(path`/v1/volumes/${volume}/statistics?seconds=2`, {
    pauseMillis: 500,
    onData: (activity) => recent.add([activity], [activity]),
  });
}
