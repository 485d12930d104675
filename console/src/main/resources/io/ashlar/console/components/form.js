// A modal form that sends one change to the API, and shows its error and remedy.

import { ApiError } from "../core/api.js";
import { html, nothing, render } from "../core/libraries.js";
import { refresh } from "../core/polling.js";
import { closeDialogs, newDialog, openMessage } from "./dialog.js";
import { textField } from "./fields.js";
import { Sender } from "./sender.js";
import { showSuccess, showToast } from "./toast.js";
import { codeBlock, errorNotice, errorText } from "./widgets.js";

/** @typedef {{ method: string, url: string, body?: object }} Change */
/** @typedef {{ secret?: string, notes?: string[] | null, warning?: string | null, volumes?: unknown, selectedVolumes?: unknown }} Answer */
/** @typedef {Record<string, string>} Values by the fields' names; an unchecked box has none, and a checklist has spaces between its values */

/**
 * @typedef {object} FormDefinition
 * @property {string} title
 * @property {unknown} content its fields and explanations
 * @property {string} submit the text of its button
 * @property {boolean} [isDestructive]
 * @property {string} [typedName] what the user must type to confirm
 * @property {(values: Values) => Promise<void>} [check] runs just before the change is sent, and may refuse it
 * @property {(values: Values) => Change} change may throw an ApiError
 * @property {(values: Values) => string} confirmation
 * @property {(answer: Answer) => string | undefined} [warning] about a change that was made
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
 * @param {{ verb: string, subject: string, effect: unknown, check?: () => Promise<void>, change: Change, done: string, next?: string, isDestructive?: boolean, typedName?: string }} definition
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
 * @param {SubmitEvent} event
 * @returns {Values}
 */
export function formValues(event) {
  const data = new FormData(/** @type {HTMLFormElement} */ (event.target));
  return Object.fromEntries([...new Set(data.keys())].map((name) => [name, data.getAll(name).join(" ").trim()]));
}

class Form {
  #definition;
  #dialog = newDialog();
  #isPending = false;
  /** @type {ApiError | undefined} */
  #error;
  #sender = new Sender();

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
        ${this.#sender.overrideFields()}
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
      const { typedName, change, check } = this.#definition;
      if (typedName && values.typed !== typedName) {
        throw new ApiError("invalid", "that is another name", `type ${typedName}`);
      }
      const wanted = change(values);
      await check?.(values);
      const answer = await this.#sender.send(wanted, values);
      this.#onDone(values, [answer ?? {}].flat());
    } catch (error) {
      this.#error = ApiError.of(error);
      refresh();
      if (!this.#dialog.open) {
        showToast(`${this.#definition.title}: ${errorText(this.#error)}`, "critical");
      }
    }
    this.#isPending = false;
    this.#render();
  }

  /**
   * @param {Values} values
   * @param {Answer[]} answers
   */
  #onDone(values, answers) {
    const secret = answers[0]?.secret;
    const { confirmation, warning, next, secretUse } = this.#definition;
    if (next && this.#dialog.open) {
      location.hash = next(values);
    } else {
      refresh();
    }
    this.#dialog.close();
    if (secret && secretUse) {
      openMessage(confirmation(values), html`<p>${secretUse} It is shown only now.</p>${codeBlock(secret)}`);
    } else {
      showSuccess(confirmation(values), [...answers, { warning: warning?.(answers[0]) }]);
    }
  }
}
