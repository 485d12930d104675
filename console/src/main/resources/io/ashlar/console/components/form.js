// A modal form that sends one change to the API, and shows its error and remedy.

import { ApiError, request } from "../core/api.js";
import { html, nothing, render } from "../core/libraries.js";
import { refresh } from "../core/polling.js";
import { closeDialogs, newDialog, openMessage } from "./dialog.js";
import { checkboxField, textField } from "./fields.js";
import { showSuccess, showToast } from "./toast.js";
import { codeBlock, errorNotice } from "./widgets.js";

/** @typedef {{ method: string, url: string, body?: object }} Change */
/** @typedef {{ secret?: string, notes?: string[] | null, warning?: string | null }} Answer */
/** @typedef {Record<string, string>} Values by the fields' names; an unchecked box has none, and a checklist has spaces between its values */

/**
 * @typedef {object} FormDefinition
 * @property {string} title
 * @property {unknown} content its fields and explanations
 * @property {string} submit the text of its button
 * @property {boolean} [isDestructive]
 * @property {string} [typedName] what the user must type to confirm
 * @property {(values: Values) => Change} change may throw an ApiError
 * @property {(values: Values) => string} confirmation
 * @property {(values: Values) => string} [next] the fragment to go to afterwards
 * @property {string} [secretUse] what to do with the secret in the answer, which the dialog then shows
 */

/** @param {FormDefinition} definition */
export function openForm(definition) {
  closeDialogs(); // a button may be clicked again while its form loads
  new Form(definition).open();
}

/**
 * A form without fields.
 *
 * @param {{ verb: string, subject: string, effect: unknown, change: Change, done: string, next?: string, isDestructive?: boolean, typedName?: string }} definition
 *     by default, only a DELETE is destructive
 */
export function openConfirmation({ verb, subject, effect, change, done, next, ...options }) {
  openForm({
    title: `${verb} ${subject}`,
    content: typeof effect === "string" ? html`<p>${effect}</p>` : effect,
    submit: verb,
    isDestructive: change.method === "DELETE",
    change: () => change,
    confirmation: () => `${done} ${subject}.`,
    next: next === undefined ? undefined : () => next,
    ...options,
  });
}

/**
 * For objects that one request creates or replaces, so that "Create" cannot replace one.
 *
 * @param {string} name
 * @param {{ name: string }[]} existing
 */
export function unusedName(name, existing) {
  if (existing.some((each) => each.name === name)) {
    throw new ApiError("exists", `the name ${name} is in use`, "choose another name, or edit the existing one");
  }
  return name;
}

/**
 * @param {SubmitEvent} event
 * @returns {Values}
 */
export function formValues(event) {
  const data = new FormData(/** @type {HTMLFormElement} */ (event.target));
  return Object.fromEntries([...new Set(data.keys())].map((name) => [name, data.getAll(name).join(" ").trim()]));
}

/** One for each change of a form, so that a retry after a lost answer is not executed twice. */
export class IdempotencyKeys {
  /** @type {Map<string, string>} */
  #keys = new Map();

  /** @param {Change} change */
  of(change) {
    const text = JSON.stringify(change);
    // crypto.randomUUID is missing on pages that were loaded by HTTP.
    const key = this.#keys.get(text) ?? crypto.getRandomValues(new Uint32Array(4)).join("-");
    this.#keys.set(text, key);
    return key;
  }
}

/** @type {Record<string, { parameter: string, label: string, remedy: (given: string) => string } | undefined>} by the code of a refusal */
const OVERRIDES = {
  reduces_protection: {
    parameter: "reduceProtection",
    label: "Reduce the protection",
    remedy: () => "if that is intended, confirm it in the form",
  },
  stale_view: {
    parameter: "assumeDetached",
    label: "The hosts have detached the volume",
    remedy: (given) => given.replace("repeat this with --assume-detached", "confirm that in the form"),
  },
};

class Form {
  #definition;
  #dialog = newDialog();
  #isPending = false;
  /** @type {ApiError | undefined} */
  #error;
  #keys = new IdempotencyKeys();
  /** @type {{ change: string, parameter: string, label: string } | undefined} the refused change, as JSON, and its override */
  #refused;

  /** @param {FormDefinition} definition */
  constructor(definition) {
    this.#definition = definition;
  }

  open() {
    this.#render();
    this.#dialog.showModal();
  }

  #render() {
    const { title, content, submit, isDestructive, typedName } = this.#definition;
    render(
      html`<form @submit=${(/** @type {SubmitEvent} */ event) => this.#submit(event)}>
        <h2 id="form-title">${title}</h2>
        ${content} ${typedName ? textField(`Type ${typedName} to confirm`, "typed") : nothing} ${errorNotice(this.#error)}
        ${this.#refused ? checkboxField(this.#refused.label, this.#refused.parameter) : nothing}
        <div class="actions">
          <button type="button" @click=${() => this.#dialog.close()}>${this.#isPending ? "Close" : "Cancel"}</button>
          <button type="submit" class=${isDestructive ? "primary danger" : "primary"} aria-disabled=${this.#isPending}>
            ${this.#isPending ? "Working…" : submit}
          </button>
        </div>
      </form>`,
      this.#dialog,
    );
  }

  /** @param {SubmitEvent} event */
  async #submit(event) {
    event.preventDefault();
    if (this.#isPending) {
      return;
    }
    const values = formValues(event);
    this.#isPending = true;
    this.#error = undefined;
    this.#render();
    try {
      const { typedName } = this.#definition;
      if (typedName && values.typed !== typedName) {
        throw new ApiError("invalid", "that is another name", `type ${typedName}`);
      }
      const answer = await this.#send(this.#definition.change(values), values);
      this.#onDone(values, [answer ?? {}].flat());
    } catch (error) {
      this.#error = ApiError.of(error);
      if (!this.#dialog.open) {
        showToast(`${this.#definition.title}: ${this.#error.message}; ${this.#error.remedy}`, "critical");
      }
    }
    this.#isPending = false;
    this.#render();
  }

  /**
   * An override counts only for the change whose refusal the user has seen.
   *
   * @param {Change} wanted
   * @param {Values} values
   * @returns {Promise<Answer | Answer[] | null>}
   */
  async #send(wanted, values) {
    const text = JSON.stringify(wanted);
    const parameter = this.#refused?.change === text ? this.#refused.parameter : "";
    const query = `${wanted.url.includes("?") ? "&" : "?"}${parameter}=true`;
    const change = values[parameter] ? { ...wanted, url: wanted.url + query } : wanted;
    try {
      return await request(change.method, change.url, { body: change.body, idempotencyKey: this.#keys.of(change) });
    } catch (thrown) {
      const error = ApiError.of(thrown);
      const override = OVERRIDES[error.code];
      if (!override) {
        throw error;
      }
      this.#refused = { change: text, parameter: override.parameter, label: override.label };
      throw new ApiError(error.code, error.message, override.remedy(error.remedy));
    }
  }

  /**
   * @param {Values} values
   * @param {Answer[]} answers
   */
  #onDone(values, answers) {
    const secret = answers[0]?.secret;
    const { confirmation, next, secretUse } = this.#definition;
    if (next && this.#dialog.open) {
      location.hash = next(values);
    } else {
      refresh();
    }
    this.#dialog.close();
    if (secret && secretUse) {
      openMessage(confirmation(values), html`<p>${secretUse} It is shown only now.</p>${codeBlock(secret)}`);
    } else {
      showSuccess(confirmation(values), answers);
    }
  }
}
