// Where a volume's reads and writes spend their time.

/** @import { IoActivity, Stages, VolumeActivity } from "contract" */
import { millis } from "../core/format.js";
import { html, nothing } from "../core/libraries.js";
import { bar } from "./widgets.js";

/** @type {[keyof Stages, string, string][]} in the order that a command passes them */
const STAGES = [
  ["hostDataMillis", "Host data", "Waiting for the host to send the data"],
  ["forwardingMillis", "To owner", "To the volume's owner and back"],
  ["admissionMillis", "Admission", "Overlaps, QoS limits and fencing"],
  ["networkMillis", "To group", "To the placement group and back"],
  ["groupMillis", "Group", "Queueing in the placement group"],
  ["deviceMillis", "Device", "The disk of the replica that was asked"],
  ["copiesMillis", "Replicas", "Waiting for the other replicas"],
];

/** @param {VolumeActivity} activity */
export function stagesTable({ reads, writes }) {
  return html`<table class="stages">
    <thead><tr><th scope="col">Stage</th><th scope="col">Reads</th><th scope="col">Writes</th></tr></thead>
    <tbody>
      ${STAGES.map(
        ([key, title, meaning]) => html`<tr>
          <th scope="row">${title}<small>${meaning}</small></th>
          ${stageCell(reads, key)}${stageCell(writes, key)}
        </tr>`,
      )}
    </tbody>
    <tfoot>
      <tr><th scope="row">Mean, all stages</th><td>${millis(total(reads))}</td><td>${millis(total(writes))}</td></tr>
      <tr>
        <th scope="row">99th percentile at the owner</th>
        <td>${millis(reads.p99Millis)}</td><td>${millis(writes.p99Millis)}</td>
      </tr>
    </tfoot>
  </table>`;
}

/**
 * @param {IoActivity} activity
 * @param {keyof Stages} key
 */
function stageCell(activity, key) {
  const value = activity.stages?.[key];
  return html`<td>${millis(value)}${value === undefined ? nothing : bar(value, total(activity) ?? 0)}</td>`;
}

/** @param {IoActivity} activity */
function total({ stages }) {
  return stages && STAGES.reduce((sum, [key]) => sum + stages[key], 0);
}

/** @param {Stages} stages of one command */
export function longestStages(stages) {
  return STAGES.toSorted(([one], [other]) => stages[other] - stages[one])
    .slice(0, 2)
    .map(([key, title]) => html`<div>${title}&nbsp;${millis(stages[key])}</div>`);
}
