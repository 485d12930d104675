// A short message about a change, which screen readers announce too.

/** @import { Tone } from "./widgets.js" */
import { html, nothing } from "../core/libraries.js";
import { update } from "../core/rendering.js";

const SHOWN_MILLIS = 6000;

/** @type {{ text: string, tone: Tone } | undefined} */
let shown;
let timer = 0;

/**
 * @param {string} text
 * @param {Tone} tone an error stays until it is dismissed
 */
export function showToast(text, tone) {
  shown = { text, tone };
  clearTimeout(timer);
  if (tone !== "critical") {
    timer = setTimeout(dismiss, SHOWN_MILLIS);
  }
  update();
}

function dismiss() {
  shown = undefined;
  update();
}

export function toast() {
  return html`<div class="toast" role="status">
    ${shown ? html`<p class="notice ${shown.tone}">${shown.text} <button type="button" @click=${dismiss}>Dismiss</button></p>` : nothing}
  </div>`;
}
