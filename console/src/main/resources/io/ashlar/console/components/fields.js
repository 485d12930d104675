// The fields of forms.

import { duration, exactBytes, periodOffset } from "../core/format.js";
import { html, nothing } from "../core/libraries.js";
import { list, volumeId } from "../core/objects.js";
import { compare } from "./table.js";

/**
 * @param {string} label
 * @param {string} name
 * @param {{ value?: string | number | null, hint?: string, isOptional?: boolean, isSecret?: boolean, pattern?: string }} [options]
 */
export function textField(label, name, { value, hint, isOptional, isSecret, pattern } = {}) {
  return html`<div class="field">
    <label for="field-${name}">${label}</label>
    <input
      id="field-${name}"
      name=${name}
      type=${isSecret ? "password" : "text"}
      value=${value ?? nothing}
      pattern=${pattern ?? nothing}
      ?required=${!isOptional}
      aria-describedby=${hint ? `hint-${name}` : nothing}
      autocomplete=${isSecret ? "new-password" : "off"}
      autocapitalize="none"
      spellcheck="false"
    >
    ${hint ? html`<small id="hint-${name}">${hint}</small>` : nothing}
  </div>`;
}

/** @typedef {{ value: string, text?: string }} Choice */

/**
 * @param {string} label
 * @param {string} name
 * @param {Choice[]} choices
 * @param {string} [selected] the first if absent
 */
export function selectField(label, name, choices, selected) {
  return select(label, name, choices, selected, false);
}

/**
 * A choice without a default.
 *
 * @param {string} label
 * @param {string} name
 * @param {Choice[]} choices
 * @param {string} [selected]
 */
export function choiceField(label, name, choices, selected) {
  return select(label, name, [{ value: "", text: "Choose…" }, ...choices], selected, true);
}

/**
 * @param {string} label
 * @param {string} name
 * @param {Choice[]} choices
 * @param {string | undefined} selected
 * @param {boolean} isRequired whether the browser refuses a first choice with an empty value
 */
function select(label, name, choices, selected, isRequired) {
  return html`<div class="field">
    <label for="field-${name}">${label}</label>
    <select id="field-${name}" name=${name} ?required=${isRequired}>
      ${choices.map(({ value, text }) => html`<option value=${value} ?selected=${value === selected}>${text ?? value}</option>`)}
    </select>
  </div>`;
}

/**
 * @param {string} label
 * @param {string} name
 * @param {{ isRequired?: boolean }} [options]
 */
export function checkboxField(label, name, { isRequired } = {}) {
  return html`<label class="checkbox"><input type="checkbox" name=${name} ?required=${isRequired}>${label}</label>`;
}

/**
 * For the contents of a file.
 *
 * @param {string} label
 * @param {string} name
 * @param {{ value?: string, hint: unknown, isOptional?: boolean }} options
 */
export function linesField(label, name, { value, hint, isOptional }) {
  return html`<div class="field">
    <label for="field-${name}">${label}</label>
    <textarea id="field-${name}" name=${name} .defaultValue=${value ?? ""} ?required=${!isOptional}
      aria-describedby="hint-${name}" autocapitalize="none" spellcheck="false"></textarea>
    <small id="hint-${name}">${hint}</small>
  </div>`;
}

/**
 * A choice among named objects. The user must make it, unless there is only one.
 *
 * @param {string} label
 * @param {string} name
 * @param {{ name: string }[]} objects
 * @param {string} [selected]
 */
export function namesField(label, name, objects, selected) {
  const choices = objects.map((each) => ({ value: each.name }));
  return (choices.length === 1 ? selectField : choiceField)(label, name, choices, selected);
}

/**
 * Any number of many names, with a filter. The checked ones come first.
 *
 * @param {string} label
 * @param {string} name
 * @param {Required<Choice>[]} choices
 * @param {string[]} checked their values
 */
export function checklistField(label, name, choices, checked) {
  /** @param {{ target: HTMLInputElement }} event */
  const filter = ({ target }) => {
    for (const row of target.parentElement?.querySelectorAll("label") ?? []) {
      row.hidden = !row.textContent.toLowerCase().includes(target.value.trim().toLowerCase());
    }
  };
  /** @param {KeyboardEvent} event Enter would submit the form */
  const ignoreEnter = (event) => event.key === "Enter" && event.preventDefault();
  /** @param {Required<Choice>} choice */
  const box = ({ value, text }) =>
    html`<label class="checkbox"><input type="checkbox" name=${name} value=${value} ?checked=${checked.includes(value)}>${text}</label>`;
  const sorted = choices.toSorted(
    (a, b) => Number(checked.includes(b.value)) - Number(checked.includes(a.value)) || compare(a.text, b.text),
  );
  return html`<fieldset class="field">
    <legend>${label}</legend>
    <input type="search" aria-label="Filter" placeholder="Filter" @input=${filter} @keydown=${ignoreEnter}>
    <div class="checklist">${sorted.map(box)}</div>
  </fieldset>`;
}

/**
 * Its values are ids. A checked volume that is not listed, as one in the trash, keeps its name.
 *
 * @param {string[]} [checked] names
 */
export async function volumesField(checked = []) {
  const ids = new Map((await list("volumes")).map((volume) => [volume.name, volumeId(volume)]));
  /** @param {string} name */
  const value = (name) => ids.get(name) ?? name;
  const choices = [...new Set([...checked, ...ids.keys()])].map((name) => ({ value: value(name), text: name }));
  return checklistField("Volumes", "volumes", choices, checked.map(value));
}

/** @param {{ everySeconds: number, atSeconds: number }} period */
export function periodFields(period) {
  return sideBySide(
    textField("Every", "every", { value: duration(period.everySeconds), hint: "Such as 15 min, 1 h or 1 d." }),
    textField("At", "at", { value: periodOffset(period), hint: "Offset into the period, in UTC: 10 min or 02:00." }),
  );
}

/** @param {number | null | undefined} limit in bytes per second */
export function rateField(limit) {
  return textField("Throughput limit", "rate", {
    value: limit ? `${exactBytes(limit)}/s` : "",
    isOptional: true,
    hint: "Such as 100 MiB/s; empty for none.",
  });
}

/** @param {...unknown} fields */
export function sideBySide(...fields) {
  return html`<div class="side-by-side">${fields}</div>`;
}

/** @param {string | null} [certificates] */
export function authoritiesField(certificates) {
  return linesField("CA certificates", "authorities", {
    value: certificates ?? "",
    isOptional: true,
    hint: "In PEM format; empty for the CAs that the nodes trust.",
  });
}
