// Forms that begin, extend and end a node's maintenance.

/** @import { BeginMaintenance, MaintenanceStatus } from "contract" */
import { checkboxField, textField } from "../components/fields.js";
import { openForm } from "../components/form.js";
import { forceQuery, path, request } from "../core/api.js";
import { html, nothing } from "../core/libraries.js";
import { parseSeconds } from "../core/parse.js";

const durationField = () => textField("Expires in", "duration", { value: "1 h", hint: "Up to 24 h." });

/** @param {number} id */
export function beginMaintenance(id) {
  openForm({
    title: `Begin the maintenance of node ${id}`,
    content: [
      html`<p>This checks and reserves its stop. It is then not rebuilt, and its outage raises no alarm.</p>`,
      durationField(),
      checkboxField("Accept that hosts pause if they have no other path", "allowPause"),
    ],
    submit: "Begin",
    change: ({ duration, allowPause }) => ({
      method: "POST",
      url: path`/v1/nodes/${id}/maintenance`,
      body: /** @satisfies {BeginMaintenance} */ ({ seconds: parseSeconds(duration), allowPause: Boolean(allowPause) }),
    }),
    confirmation: () => `Node ${id} is in maintenance, and can be stopped.`,
  });
}

/** @param {number} id */
export function extendMaintenance(id) {
  openForm({
    title: `Extend the maintenance of node ${id}`,
    content: durationField(),
    submit: "Extend",
    change: ({ duration }) => ({
      method: "POST",
      url: path`/v1/nodes/${id}/maintenance`,
      body: /** @satisfies {BeginMaintenance} */ ({ seconds: parseSeconds(duration), extend: true }),
    }),
    confirmation: () => `Extended the maintenance of node ${id}.`,
  });
}

/** @param {number} id */
export async function endMaintenance(id) {
  const url = path`/v1/nodes/${id}/maintenance`;
  /** @type {MaintenanceStatus} */
  const { waitsFor } = await request("GET", url);
  openForm({
    title: `End the maintenance of node ${id}`,
    content: [
      html`<p>This is refused until the node has caught up, and its hosts have their paths again.</p>`,
      waitsFor.length > 0 ? html`<p>It is not back yet: ${waitsFor.join("; ")}.</p>` : nothing,
      checkboxField("Force: end it now, and rebuild the node if it stays down", "force"),
    ],
    submit: "End",
    change: ({ force }) => ({ method: "DELETE", url: url + forceQuery(force) }),
    confirmation: () => `Ended the maintenance of node ${id}.`,
  });
}
