// Small parts that the pages share.

/** @import { ApiError } from "../core/api.js" */
/** @import { Resource } from "../core/polling.js" */
import { number, sentence, words } from "../core/format.js";
import { html, nothing } from "../core/libraries.js";
import { volumeLink } from "../core/router.js";
import { login } from "../core/session.js";

/** @typedef {"good" | "warning" | "critical" | "info" | "neutral"} Tone */

/** @type {Record<string, Tone>} */
const TONES = {
  OK: "good",
  HEALTHY: "good",
  DONE: "good",
  INFO: "info",
  RUNNING: "info",
  WARNING: "warning",
  DEGRADED: "warning",
  PAUSED: "warning",
  CRITICAL: "critical",
  UNAVAILABLE: "critical",
  FAILED: "critical",
};

/**
 * @param {string} text
 * @param {Tone} tone
 */
export function badge(text, tone) {
  return html`<span class="badge ${tone}">${text}</span>`;
}

/** @param {string} state a health, a severity or a job's state */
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
 * @param {() => void} run
 * @param {{ style?: "primary" | "danger", subject?: string, disabledReason?: string }} [options]
 *     the subject tells screen readers which row the button belongs to
 */
export function action(text, run, { style, subject, disabledReason } = {}) {
  const reason = login.session?.readOnlyReason ?? disabledReason;
  return html`<button
    type="button"
    class="action ${style}"
    aria-label=${subject ? `${text} ${subject}` : nothing}
    title=${reason ?? nothing}
    ?disabled=${reason !== undefined}
    @click=${() => run()}
  >${text}</button>`;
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

/** @param {string} name */
export function volumeAnchor(name) {
  return html`<a href=${volumeLink(name)}>${name}</a>`;
}

/** @param {Record<string, string> | null | undefined} labels */
export function labelChips(labels) {
  return labelTexts(labels).map((text) => html`<span class="chip">${text}</span>`);
}

/** @param {Record<string, string> | null | undefined} labels */
export function labelTexts(labels) {
  return Object.entries(labels ?? {}).map(([key, value]) => `${key}=${value}`);
}
