// A modal form that sends one change to the API, and shows its error and remedy.

import { ApiError, request } from "../core/api.js";
import { html, nothing, render } from "../core/libraries.js";
import { refresh } from "../core/polling.js";
import { showToast } from "./toast.js";
import { errorNotice } from "./widgets.js";

/** @typedef {{ method: string, url: string, body?: object }} Change */
/** @typedef {Record<string, string>} Values by the fields' names; an unchecked box has none */

/**
 * @typedef {object} FormDefinition
 * @property {string} title
 * @property {unknown} content its fields and explanations
 * @property {string} submit the text of its button
 * @property {boolean} [isDestructive]
 * @property {(values: Values) => Change} change may throw an ApiError
 * @property {(values: Values) => string} confirmation
 * @property {(values: Values) => string} [next] the fragment to go to afterwards
 */

/** @param {FormDefinition} definition */
export function openForm(definition) {
  new Form(definition).open();
}

export function closeForms() {
  for (const dialog of document.querySelectorAll("dialog")) {
    dialog.close();
  }
}

class Form {
  #definition;
  #dialog = document.createElement("dialog");
  #isPending = false;
  /** @type {ApiError | undefined} */
  #error;
  /** @type {Map<string, string>} by change, so that a retry after a lost answer is not executed twice */
  #idempotencyKeys = new Map();

  /** @param {FormDefinition} definition */
  constructor(definition) {
    this.#definition = definition;
  }

  open() {
    this.#dialog.setAttribute("aria-labelledby", "form-title");
    this.#dialog.addEventListener("close", () => this.#dialog.remove());
    document.body.append(this.#dialog);
    this.#render();
    this.#dialog.showModal();
  }

  #render() {
    const { title, content, submit, isDestructive } = this.#definition;
    render(
      html`<form @submit=${(/** @type {SubmitEvent} */ event) => this.#submit(event)}>
        <h2 id="form-title">${title}</h2>
        ${content} ${errorNotice(this.#error)}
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
    const entries = [...new FormData(/** @type {HTMLFormElement} */ (event.target))];
    const values = Object.fromEntries(entries.map(([name, value]) => [name, String(value).trim()]));
    this.#isPending = true;
    this.#error = undefined;
    this.#render();
    try {
      const change = this.#definition.change(values);
      await request(change.method, change.url, { body: change.body, idempotencyKey: this.#keyOf(change) });
      this.#onDone(values);
    } catch (error) {
      this.#error = ApiError.of(error);
      if (!this.#dialog.open) {
        showToast(`${this.#definition.title}: ${this.#error.message}; ${this.#error.remedy}`, "critical");
      }
    }
    this.#isPending = false;
    this.#render();
  }

  /** @param {Change} change */
  #keyOf(change) {
    const text = JSON.stringify(change);
    // crypto.randomUUID is missing on pages that were loaded by HTTP.
    const key = this.#idempotencyKeys.get(text) ?? crypto.getRandomValues(new Uint32Array(4)).join("-");
    this.#idempotencyKeys.set(text, key);
    return key;
  }

  /** @param {Values} values */
  #onDone(values) {
    const { confirmation, next } = this.#definition;
    if (next && this.#dialog.open) {
      location.hash = next(values);
    } else {
      refresh();
    }
    this.#dialog.close();
    showToast(confirmation(values), "good");
  }
}

/**
 * @param {string} label
 * @param {string} name
 * @param {{ value?: string, hint?: string, isOptional?: boolean, pattern?: string }} [options]
 */
export function textField(label, name, { value, hint, isOptional, pattern } = {}) {
  return html`<div class="field">
    <label for="field-${name}">${label}</label>
    <input
      id="field-${name}"
      name=${name}
      value=${value ?? nothing}
      pattern=${pattern ?? nothing}
      ?required=${!isOptional}
      aria-describedby=${hint ? `hint-${name}` : nothing}
      autocomplete="off"
      autocapitalize="none"
      spellcheck="false"
    >
    ${hint ? html`<small id="hint-${name}">${hint}</small>` : nothing}
  </div>`;
}

/**
 * @param {string} label
 * @param {string} name
 * @param {{ value: string, text?: string }[]} choices one with an empty value cannot be submitted
 * @param {string} [selected] the first if absent
 */
export function selectField(label, name, choices, selected) {
  return html`<div class="field">
    <label for="field-${name}">${label}</label>
    <select id="field-${name}" name=${name} required>
      ${choices.map(({ value, text }) => html`<option value=${value} ?selected=${value === selected}>${text ?? value}</option>`)}
    </select>
  </div>`;
}

/**
 * @param {string} label
 * @param {string} name
 */
export function checkboxField(label, name) {
  return html`<label class="checkbox"><input type="checkbox" name=${name}>${label}</label>`;
}
