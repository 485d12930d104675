// Checks that a form still concerns the objects that it was opened for.
//
// Names are reused, and a PUT creates what it does not find. Requests therefore name volumes and snapshots by id. The
// API has only names for the other objects, so a form reads its object again just before it sends its change.

/** @import * as Api from "contract" */
import { ApiError, path, request } from "./api.js";

/**
 * @typedef {{
 *   volumes: Api.Volume,
 *   pools: Api.Pool,
 *   hosts: Api.Host,
 *   "host-groups": Api.HostGroup,
 *   schedules: Api.Schedule,
 *   "backup-policies": Api.BackupPolicy,
 *   "backup-repositories": Api.BackupRepository,
 *   mirrors: Api.MirrorStatus,
 *   "mirror-peers": Api.MirrorPeer,
 *   projects: Api.Project,
 *   tokens: Api.Token,
 *   channels: Api.Channel,
 * }} Objects by the path of their list
 */

/** @typedef {() => Promise<void>} Check rejected with an ApiError */

/** @type {{ [Kind in keyof Objects]: { noun: string, fields: (keyof Objects[Kind])[] } }} the fields are an object's id and settings */
const KINDS = {
  volumes: { noun: "volume", fields: ["identity"] },
  pools: { noun: "pool", fields: ["id", "compression", "qos", "latencyTargetMicros"] },
  hosts: { noun: "host", fields: ["chap", "dhchap", "tls", "nqns"] },
  "host-groups": { noun: "host group", fields: ["hosts"] },
  schedules: {
    noun: "schedule",
    fields: ["volumes", "labels", "project", "everySeconds", "atSeconds", "keep", "lockSeconds"],
  },
  "backup-policies": {
    noun: "policy",
    fields: [
      "series",
      "repository",
      "volumes",
      "labels",
      "project",
      "everySeconds",
      "atSeconds",
      "keepLast",
      "keepDaily",
      "keepWeekly",
      "keepMonthly",
      "bytesPerSecond",
    ],
  },
  "backup-repositories": { noun: "repository", fields: ["url", "endpoint", "objectLockSeconds"] },
  mirrors: { noun: "mirror", fields: ["peer", "role", "volumes", "rpoSeconds", "bytesPerSecond", "snapshots"] },
  "mirror-peers": { noun: "peer", fields: ["cluster"] },
  projects: { noun: "project", fields: ["quotas"] },
  tokens: { noun: "token", fields: ["created"] },
  channels: { noun: "channel", fields: ["summary"] },
};

/**
 * @param {string} subject
 * @param {string} fate
 */
export function staleError(subject, fate) {
  return new ApiError("stale", `${subject} was ${fate} meanwhile`, "close this form, and check the page");
}

/** @param {{ identity: string }} volume */
export function volumeId({ identity }) {
  return `id:${identity}`;
}

/** @param {Api.Snapshot} snapshot */
export function snapshotUrl({ volumeIdentity, id }) {
  return path`/v1/volumes/${`id:${volumeIdentity}`}/snapshots/${`id:${id}`}`;
}

/**
 * @template {keyof Objects} Kind
 * @param {Kind} kind
 * @returns {Promise<Objects[Kind][]>}
 */
export function list(kind) {
  return request("GET", `/v1/${kind}`);
}

/**
 * @template {keyof Objects} Kind
 * @param {Kind} kind
 * @param {string} name
 * @returns {Promise<Objects[Kind]>}
 */
export async function load(kind, name) {
  const found = (await list(kind)).find((each) => each.name === name);
  if (!found) {
    throw new ApiError("not_found", `${KINDS[kind].noun} ${name} no longer exists`, "check the page");
  }
  return found;
}

/**
 * @template {keyof Objects} Kind
 * @param {Kind} kind
 * @param {...Objects[Kind]} shown
 * @returns {Check} that each of them still has its name, id and settings
 */
export function unchanged(kind, ...shown) {
  const { noun, fields } = KINDS[kind];
  return async () => {
    const byName = new Map((await list(kind)).map((each) => [each.name, each]));
    for (const before of shown) {
      const now = byName.get(before.name);
      if (!now) {
        throw staleError(`${noun} ${before.name}`, kind === "volumes" ? "deleted or renamed" : "deleted");
      }
      if (fields.some((field) => JSON.stringify(now[field]) !== JSON.stringify(before[field]))) {
        throw staleError(`${noun} ${before.name}`, kind === "volumes" ? "replaced" : "changed or replaced");
      }
    }
  };
}

/**
 * @param {keyof Objects} kind
 * @param {string} name
 * @returns {Promise<Check>} that the object stays as it is now
 */
export async function unchangedFromNow(kind, name) {
  return unchanged(kind, await load(kind, name));
}

/**
 * @param {...Api.Snapshot} shown
 * @returns {Check} that each of them still has its name, and so has its volume
 */
export function snapshotsUnchanged(...shown) {
  /** @param {Api.Snapshot} snapshot */
  const key = (snapshot) => `${snapshot.volume}@${snapshot.name} ${snapshotUrl(snapshot)}`;
  return async () => {
    const isOfOneVolume = shown.every(({ volume }) => volume === shown[0].volume);
    /** @type {Api.Snapshot[]} */
    const all = await request("GET", isOfOneVolume ? path`/v1/snapshots?volume=${shown[0].volume}` : "/v1/snapshots");
    const keys = new Set(all.map(key));
    const gone = shown.find((snapshot) => !keys.has(key(snapshot)));
    if (gone) {
      throw staleError(`snapshot ${gone.volume}@${gone.name}`, "deleted, renamed or replaced");
    }
  };
}

/**
 * The request that creates such an object would replace or accept an existing one.
 *
 * @param {keyof Objects} kind
 * @param {string} name
 */
export async function requireUnused(kind, name) {
  if ((await list(kind)).some((each) => each.name === name)) {
    throw new ApiError("exists", `${KINDS[kind].noun} ${name} exists already`, "choose another name, or use that one");
  }
}
