// Keeps API resources up to date. Each has at most one request under way, and a hidden tab sends none.

import { ApiError, request } from "./api.js";
import { update } from "./rendering.js";

const PAUSE_MILLIS = 5000;

/**
 * @template T
 * @typedef {object} Resource
 * @property {T} [data] the last answer; it stays when a later request fails
 * @property {number} [time] of that answer
 * @property {ApiError} [error] of the last request
 */

/**
 * @template T
 * @typedef {object} PollOptions
 * @property {number} [pauseMillis] between an answer and the next request
 * @property {number} [timeoutMillis]
 * @property {(data: T) => void} [onData]
 */

const events = new EventTarget();
let refreshCount = 0;

/** Requests every resource again at once, as after a change. */
export function refresh() {
  refreshCount++;
  events.dispatchEvent(new Event("refresh"));
}

document.addEventListener("visibilitychange", refresh);

/** The resources of one page or one login. */
export class Poller {
  #closing = new AbortController();

  /**
   * @template T
   * @param {string} url
   * @param {PollOptions<T>} [options]
   * @returns {Resource<T>}
   */
  poll(url, options = {}) {
    const resource = {};
    void this.#run(url, resource, options);
    return resource;
  }

  /**
   * For what is too expensive to repeat.
   *
   * @template T
   * @param {(signal: AbortSignal) => Promise<T>} load
   * @returns {Resource<T>}
   */
  once(load) {
    const resource = {};
    void load(this.#closing.signal)
      .then(
        (data) => Object.assign(resource, { data }),
        (error) => Object.assign(resource, { error: ApiError.of(error) }),
      )
      .then(update);
    return resource;
  }

  /** A poller that can be closed earlier than this one. */
  part() {
    const part = new Poller();
    this.#closing.signal.addEventListener("abort", () => part.close(), { signal: part.#closing.signal });
    return part;
  }

  close() {
    this.#closing.abort();
  }

  /**
   * @template T
   * @param {string} url
   * @param {Resource<T>} resource
   * @param {PollOptions<T>} options
   */
  async #run(url, resource, { pauseMillis = PAUSE_MILLIS, timeoutMillis, onData }) {
    const signal = this.#closing.signal;
    while (!signal.aborted) {
      const countBefore = refreshCount;
      if (!document.hidden) {
        try {
          /** @type {T} */
          const data = await request("GET", url, { signal, timeoutMillis });
          Object.assign(resource, { data, time: Date.now(), error: undefined });
          onData?.(data);
        } catch (error) {
          resource.error = ApiError.of(error);
        }
        update();
      }
      // An answer that was requested before a change may not show it.
      if (refreshCount === countBefore) {
        await pause(resource.error || document.hidden ? PAUSE_MILLIS : pauseMillis);
      }
    }
  }
}

/**
 * @param {number} millis
 * @returns {Promise<void>} after that time, or at the next refresh
 */
function pause(millis) {
  return new Promise((resolve) => {
    const end = () => {
      clearTimeout(timer);
      events.removeEventListener("refresh", end);
      resolve();
    };
    const timer = setTimeout(end, millis);
    events.addEventListener("refresh", end);
  });
}
