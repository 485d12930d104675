// A modal form that makes a change to several objects, one after the other, and lists those that fail.

/** @import { Change, Values } from "./form.js" */
import { ApiError } from "../core/api.js";
import { count, number } from "../core/format.js";
import { html, nothing, render } from "../core/libraries.js";
import { refresh } from "../core/polling.js";
import { closeDialogs, newDialog } from "./dialog.js";
import { textField } from "./fields.js";
import { formValues } from "./form.js";
import { Sender } from "./sender.js";
import { showSuccess, showToast } from "./toast.js";
import { errorNotice, errorText } from "./widgets.js";

/** After these, the next object would fail too, and perhaps only after a long wait. */
const CLUSTER_ERRORS = ["unreachable", "out_of_touch", "unknown_outcome", "unauthenticated"];

/**
 * @template {{ name: string }} Subject
 * @typedef {object} BulkDefinition
 * @property {string} verb
 * @property {string} done the verb in the past tense
 * @property {string} noun in the singular
 * @property {Subject[]} subjects
 * @property {(subject: Subject) => string} [label] by default its name
 * @property {unknown} content its fields and explanations
 * @property {boolean} [isDestructive]
 * @property {boolean} [needsTyping] whether the user must type the verb and the number to confirm
 * @property {(subjects: Subject[], values: Values) => Promise<unknown>} [check] runs before the first change, and may refuse all
 * @property {(subject: Subject, values: Values) => Change | undefined} change none if there is nothing to do; may throw an ApiError
 */

/**
 * @template {{ name: string }} Subject
 * @param {BulkDefinition<Subject>} definition
 */
export function openBulkForm(definition) {
  closeDialogs();
  new BulkForm(definition).open();
}

/**
 * All of them, since the user is about to confirm.
 *
 * @param {string[]} names
 */
export function nameList(names) {
  return html`<div class="checklist" tabindex="0">${names.map((name) => html`<span class="chip">${name}</span> `)}</div>`;
}

/** @template {{ name: string }} Subject */
class BulkForm {
  #definition;
  #dialog = newDialog();
  #sender = new Sender();
  #isPending = false;
  /** @type {(import("./form.js").Answer | null)[]} */
  #answers = [];
  /** @type {ApiError | undefined} */
  #error;
  /** @type {Set<Subject>} another attempt leaves these out, even if the user has changed the fields */
  #finished = new Set();
  #progress = { done: 0, total: 0 };
  /** @type {{ name: string, error: ApiError }[]} */
  #failures = [];

  /** @param {BulkDefinition<Subject>} definition */
  constructor(definition) {
    this.#definition = definition;
  }

  open() {
    this.#render();
    this.#dialog.showModal();
  }

  /** @param {Subject} subject */
  #label(subject) {
    return this.#definition.label?.(subject) ?? subject.name;
  }

  get #phrase() {
    const { verb, subjects } = this.#definition;
    return `${verb.toLowerCase()} ${subjects.length}`;
  }

  get #summary() {
    const { done, total } = this.#progress;
    return `${this.#definition.done} ${done < total ? `${number(done)} of ` : ""}${count(total, this.#definition.noun)}.`;
  }

  #render() {
    const { verb, noun, subjects, content, isDestructive, needsTyping } = this.#definition;
    const hasBegun = this.#progress.total > 0;
    render(
      html`<form @submit=${(/** @type {SubmitEvent} */ event) => this.#submit(event)}>
        <h2 id="form-title">${verb} ${count(subjects.length, noun)}</h2>
        ${nameList(subjects.map((subject) => this.#label(subject)))} ${content}
        ${needsTyping ? textField(`Type ${this.#phrase} to confirm`, "typed") : nothing} ${errorNotice(this.#error)}
        ${hasBegun ? html`<p role="status">${this.#summary}</p>` : nothing} ${this.#failureList()}
        ${this.#sender.overrideFields()}
        <div class="actions">
          <button type="button" @click=${() => this.#dialog.close()}>${this.#isPending ? "Stop" : hasBegun ? "Close" : "Cancel"}</button>
          <button type="submit" class=${isDestructive ? "primary danger" : "primary"} aria-disabled=${this.#isPending}>
            ${this.#isPending ? "Working…" : hasBegun ? "Retry the rest" : verb}
          </button>
        </div>
      </form>`,
      this.#dialog,
    );
  }

  #failureList() {
    return this.#failures.length > 0
      ? html`<div class="notice critical failures" role="alert" tabindex="0">
          ${this.#failures.map(({ name, error }) => html`<p><strong>${name}:</strong> ${errorText(error)}</p>`)}
        </div>`
      : nothing;
  }

  /** @param {SubmitEvent} event */
  async #submit(event) {
    event.preventDefault();
    if (this.#isPending) {
      return;
    }
    this.#isPending = true;
    this.#error = undefined;
    this.#failures = [];
    try {
      const values = formValues(event);
      const changes = this.#changes(values);
      this.#render();
      await this.#definition.check?.(
        changes.map(({ subject }) => subject),
        values,
      );
      await this.#run(changes, values);
      this.#onEnd();
    } catch (error) {
      this.#error = ApiError.of(error);
      refresh();
    }
    this.#isPending = false;
    this.#render();
  }

  /** @param {Values} values */
  #changes(values) {
    const { subjects, change, needsTyping } = this.#definition;
    if (needsTyping && values.typed !== this.#phrase) {
      throw new ApiError("invalid", "that is another text", `type ${this.#phrase}`);
    }
    const changes = subjects.flatMap((subject) => {
      const made = this.#finished.has(subject) ? undefined : change(subject, values);
      return made ? [{ subject, change: made }] : [];
    });
    if (changes.length === 0) {
      throw new ApiError("invalid", "this would change nothing", "make another choice, or close the form");
    }
    return changes;
  }

  /**
   * @param {{ subject: Subject, change: Change }[]} changes
   * @param {Values} values
   */
  async #run(changes, values) {
    this.#progress = { done: this.#finished.size, total: this.#finished.size + changes.length };
    this.#failures = [];
    for (const { subject, change } of changes) {
      if (!this.#dialog.open) {
        return;
      }
      this.#render();
      try {
        this.#answers.push(...[await this.#sender.send(change, values)].flat());
        this.#finished.add(subject);
        this.#progress.done++;
      } catch (thrown) {
        const error = ApiError.of(thrown);
        this.#failures.push({ name: this.#label(subject), error });
        if (CLUSTER_ERRORS.includes(error.code)) {
          return;
        }
      }
    }
  }

  #onEnd() {
    refresh();
    if (this.#progress.done === this.#progress.total) {
      this.#dialog.close();
      showSuccess(this.#summary, this.#answers);
    } else if (!this.#dialog.open) {
      showToast(`Stopped. ${this.#summary}`, "critical");
    }
  }
}
