// Modal dialogs.

import { html, render } from "../core/libraries.js";

/** It is named by its element with the id form-title, and leaves the document when it closes. */
export function newDialog() {
  const dialog = document.createElement("dialog");
  dialog.setAttribute("aria-labelledby", "form-title");
  dialog.addEventListener("close", () => dialog.remove());
  document.body.append(dialog);
  return dialog;
}

export function closeDialogs() {
  for (const dialog of document.querySelectorAll("dialog")) {
    dialog.close();
  }
}

/**
 * @param {string} title
 * @param {unknown} content
 */
export function openMessage(title, content) {
  const dialog = newDialog();
  render(
    html`<form method="dialog">
      <h2 id="form-title">${title}</h2>
      ${content}
      <div class="actions"><button type="button" class="primary" @click=${() => dialog.close()}>Close</button></div>
    </form>`,
    dialog,
  );
  dialog.showModal();
}
