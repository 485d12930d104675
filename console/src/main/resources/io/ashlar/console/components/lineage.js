// What a volume was cloned from, and its own clones.

/** @import { Snapshot, Volume } from "contract" */
/** @import { Poller, Resource } from "../core/polling.js" */
import { path } from "../core/api.js";
import { html } from "../core/libraries.js";
import { volumeReference } from "./snapshots.js";
import { volumeAnchor } from "./widgets.js";

const PAUSE_MILLIS = 60_000;

export class Lineage {
  #poller;
  /** @type {Map<string, Resource<Snapshot[]>>} by their id; an imported snapshot shares it with its original */
  #origins = new Map();

  /** @param {Poller} poller */
  constructor(poller) {
    this.#poller = poller;
  }

  /**
   * @param {Volume} volume
   * @param {Snapshot[]} snapshots its own
   * @param {Volume[]} volumes all
   */
  facts(volume, snapshots, volumes) {
    const ids = new Set([volume.identity, ...snapshots.map(({ id }) => id)]);
    const dependents = new Set(snapshots.flatMap(({ clones }) => clones));
    const clones = volumes.filter(({ name, origin }) => dependents.has(name) || (origin && ids.has(origin)));
    return {
      "Cloned from": volume.origin ? this.#source(volume.name, volume.origin, volumes) : undefined,
      Clones: clones.length > 0 ? clones.map(({ name }) => html`${volumeAnchor(name)} `) : undefined,
    };
  }

  /**
   * @param {string} clone
   * @param {string} origin a volume's identity, or a snapshot's id
   * @param {Volume[]} volumes
   */
  #source(clone, origin, volumes) {
    const volume = volumes.find(({ identity }) => identity === origin);
    if (volume) {
      return volumeAnchor(volume.name);
    }
    if (!this.#origins.has(origin)) {
      this.#origins.set(origin, this.#poller.poll(path`/v1/snapshots?id=${origin}`, { pauseMillis: PAUSE_MILLIS }));
    }
    const found = this.#origins.get(origin)?.data;
    if (!found) {
      return undefined;
    }
    const snapshot = found.find(({ clones }) => clones.includes(clone)) ?? found[0];
    return snapshot ? html`${volumeReference(snapshot.volume)}@${snapshot.name}` : "A deleted volume or snapshot";
  }
}
