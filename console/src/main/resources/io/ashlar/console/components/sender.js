// Sends the changes of one form, and offers to override the refusals that the user has seen.

/** @import { Answer, Change, Values } from "./form.js" */
import { ApiError, request } from "../core/api.js";
import { nothing } from "../core/libraries.js";
import { checkboxField } from "./fields.js";

const OVERRIDES = [
  { code: "reduces_protection", parameter: "reduceProtection", label: "Reduce the protection" },
  { code: "stale_view", parameter: "assumeDetached", label: "The hosts have detached the volume" },
];

export class Sender {
  /** @type {Map<string, string>} one for each change, so that a retry after a lost answer is not executed twice */
  #idempotencyKeys = new Map();
  /** @type {Map<string, Set<string>>} by the code of a refusal, the changes that got it, as JSON */
  #refused = new Map();

  overrideFields() {
    return OVERRIDES.map(({ code, parameter, label }) =>
      this.#refused.has(code) ? checkboxField(label, parameter) : nothing,
    );
  }

  /**
   * An override counts only for a change that was refused without it.
   *
   * @param {Change} change
   * @param {Values} values
   * @returns {Promise<Answer | Answer[] | null>}
   */
  async send(change, values) {
    const text = JSON.stringify(change);
    const url = OVERRIDES.filter(
      ({ code, parameter }) => values[parameter] && this.#refused.get(code)?.has(text),
    ).reduce((each, { parameter }) => `${each}${each.includes("?") ? "&" : "?"}${parameter}=true`, change.url);
    try {
      return await request(change.method, url, { body: change.body, idempotencyKey: this.#keyOf(`${url} ${text}`) });
    } catch (thrown) {
      const { code } = ApiError.of(thrown);
      this.#refused.set(code, (this.#refused.get(code) ?? new Set()).add(text));
      throw thrown;
    }
  }

  /** @param {string} change */
  #keyOf(change) {
    // crypto.randomUUID is missing on pages that were loaded by HTTP.
    const key = this.#idempotencyKeys.get(change) ?? crypto.getRandomValues(new Uint32Array(4)).join("-");
    this.#idempotencyKeys.set(change, key);
    return key;
  }
}
