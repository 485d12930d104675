// Small parts that the pages share.

/** @import { Resource } from "../core/polling.js" */
import { ApiError } from "../core/api.js";
import { bytes, number, sentence, words } from "../core/format.js";
import { html, nothing } from "../core/libraries.js";
import { detailLink } from "../core/router.js";
import { login } from "../core/session.js";
import { showToast } from "./toast.js";

/** @typedef {"good" | "warning" | "critical" | "info" | "neutral"} Tone */

const CHIPS_SHOWN = 4;

/** @type {Record<string, Tone>} */
const TONES = {
  OK: "good",
  HEALTHY: "good",
  DONE: "good",
  RESOLVED: "good",
  INFO: "info",
  RUNNING: "info",
  COPYING: "info",
  "FAILING-OVER": "info",
  LAGGING: "warning",
  WARNING: "warning",
  DEGRADED: "warning",
  PAUSED: "warning",
  CRITICAL: "critical",
  UNAVAILABLE: "critical",
  FAILED: "critical",
  STALLED: "critical",
  MISMATCH: "critical",
  "SPLIT-BRAIN": "critical",
};

/**
 * @param {string} text
 * @param {Tone} tone
 */
export function badge(text, tone) {
  return html`<span class="badge ${tone}">${text}</span>`;
}

/** @param {string} state a health, a severity, or the state of a job or a mirror */
export function stateBadge(state) {
  return badge(state === "OK" ? "Healthy" : words(state), TONES[state] ?? "neutral");
}

/**
 * @param {number} part
 * @param {number} whole
 * @param {Tone} [tone]
 */
export function bar(part, whole, tone = "info") {
  const percent = whole > 0 ? Math.min(100, (100 * part) / whole) : 0;
  // As a property: the Content-Security-Policy forbids style attributes.
  return html`<span class="bar ${tone}" role="img" aria-label="${number(percent)}%"
    ><span .style=${`width: ${percent}%`}></span
  ></span>`;
}

/**
 * @param {unknown} title
 * @param {unknown} [actions]
 */
export function pageHeading(title, actions) {
  return html`<div class="heading"><h1 tabindex="-1">${title}</h1><div class="actions">${actions}</div></div>`;
}

/**
 * @param {string} title
 * @param {unknown} content
 * @param {unknown} [actions]
 */
export function card(title, content, actions) {
  return html`<section class="card" aria-label=${title}>
    <div class="heading"><h2>${title}</h2><div class="actions">${actions}</div></div>
    ${content}
  </section>`;
}

/** @param {Record<string, unknown>} values by their labels; those that are undefined are left out */
export function facts(values) {
  return html`<dl class="facts">
    ${Object.entries(values).map(([label, value]) =>
      value === undefined ? nothing : html`<div><dt>${label}</dt><dd>${value}</dd></div>`,
    )}
  </dl>`;
}

/**
 * A button that changes something. It is disabled while no change can be made.
 *
 * @param {string} text
 * @param {() => unknown} run may load data first
 * @param {{ style?: "primary" | "danger", subject?: string, disabledReason?: string, needsAdmin?: boolean }} [options]
 *     the subject tells screen readers which row the button belongs to
 */
export function action(text, run, { style, subject, disabledReason, needsAdmin } = {}) {
  const lacksRole = needsAdmin && login.session?.identity.role !== "admin";
  const reason = login.session?.readOnlyReason ?? (lacksRole ? "This needs an admin token" : disabledReason);
  return html`<button
    type="button"
    class="action ${style}"
    aria-label=${subject ? `${text} ${subject}` : nothing}
    title=${reason ?? nothing}
    ?disabled=${reason !== undefined}
    @click=${() => reportingErrors(run)}
  >${text}</button>`;
}

/** @param {() => unknown} run */
async function reportingErrors(run) {
  try {
    await run();
  } catch (thrown) {
    showToast(errorText(ApiError.of(thrown)), "critical");
  }
}

/** @param {ApiError} error */
export function errorText({ message, remedy }) {
  return `${sentence(message)} ${sentence(remedy)}`;
}

/** @param {ApiError | undefined} error */
export function errorNotice(error) {
  return error
    ? html`<p class="notice critical" role="alert">
        <strong>${sentence(error.message)}</strong> ${sentence(error.remedy)}
      </p>`
    : nothing;
}

/** @param {string} text */
export function placeholder(text) {
  return html`<p class="placeholder">${text}</p>`;
}

/**
 * Shows a resource's last data, below the error if the last request failed.
 *
 * @template T
 * @param {Resource<T>} resource
 * @param {(data: T) => unknown} view
 */
export function loaded({ data, error }, view) {
  const isInBanner = error?.code === "unreachable" && login.session?.isReachable === false;
  const hasData = data !== undefined && error?.code !== "not_found";
  return html`${isInBanner ? nothing : errorNotice(error)}
  ${hasData ? view(data) : error ? nothing : placeholder("Loading…")}`;
}

/**
 * The data of an object that has not been deleted since.
 *
 * @template T
 * @param {Resource<T>} resource
 */
export function ifFound({ data, error }) {
  return error?.code === "not_found" ? undefined : data;
}

/**
 * @param {string} section
 * @param {string} name
 */
export function anchor(section, name) {
  return html`<a href=${detailLink(section, name)}>${name}</a>`;
}

/** @param {string} name */
export function volumeAnchor(name) {
  return anchor("volumes", name);
}

/** @param {unknown[]} items only the first few are shown */
export function chips(items) {
  const shown = items.slice(0, CHIPS_SHOWN).map((item) => html`<span class="chip">${item}</span> `);
  const moreCount = items.length - shown.length;
  return items.length > 0 ? html`${shown}${moreCount > 0 ? `and ${number(moreCount)} more` : nothing}` : "None";
}

/** @param {string} text to copy; a click selects all of it */
export function codeBlock(text) {
  return html`<pre><code>${text}</code></pre>`;
}

/** @param {{ doneBytes: number, totalBytes: number }} progress */
export function bytesProgress({ doneBytes, totalBytes }) {
  return html`${bytes(doneBytes)} of ${bytes(totalBytes)}${bar(doneBytes, totalBytes)}`;
}

/** @param {string | null | undefined} message of the API */
export function remark(message) {
  return message ? html`<small>${sentence(message)}</small>` : nothing;
}

/** @param {Record<string, string> | null | undefined} labels */
export function labelChips(labels) {
  return labelTexts(labels).map((text) => html`<span class="chip">${text}</span>`);
}

/** @param {Record<string, string> | null | undefined} labels */
export function labelTexts(labels) {
  return Object.entries(labels ?? {}).map(([key, value]) => `${key}=${value}`);
}
