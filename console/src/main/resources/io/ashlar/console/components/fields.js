// The fields of forms.

/** @import { Volume } from "contract" */
import { request } from "../core/api.js";
import { duration, exactBytes, periodOffset } from "../core/format.js";
import { html, nothing } from "../core/libraries.js";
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
  return selectField(
    label,
    name,
    choices.length === 1 ? choices : [{ value: "", text: "Choose…" }, ...choices],
    selected,
  );
}

/**
 * Any number of many names, with a filter. The checked ones come first.
 *
 * @param {string} label
 * @param {string} name
 * @param {string[]} choices
 * @param {string[]} checked these need not be among the choices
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
  /** @param {string} value */
  const box = (value) =>
    html`<label class="checkbox"><input type="checkbox" name=${name} value=${value} ?checked=${checked.includes(value)}>${value}</label>`;
  return html`<fieldset class="field">
    <legend>${label}</legend>
    <input type="search" aria-label="Filter" placeholder="Filter" @input=${filter} @keydown=${ignoreEnter}>
    <div class="checklist">${[...new Set([...checked, ...choices.toSorted(compare)])].map(box)}</div>
  </fieldset>`;
}

/** @param {string[]} [checked] */
export async function volumesField(checked = []) {
  /** @type {Volume[]} */
  const volumes = await request("GET", "/v1/volumes");
  return checklistField(
    "Volumes",
    "volumes",
    volumes.map(({ name }) => name),
    checked,
  );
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
