// The progress of the nodes that lack replicas.

/** @import { Node, Status } from "contract" */
import { age, bytes, bytesPerSecond, number } from "../core/format.js";
import { html, nothing } from "../core/libraries.js";
import { bar, card } from "./widgets.js";

/**
 * The replicas that a node has or is to get, whether or not they are in sync.
 *
 * @param {Node} node
 */
export function assignedReplicas({ planned, leaving }) {
  return planned + leaving;
}

/**
 * Progress is counted in replicas: their number is fixed, whereas what each has missed is known only once it begins.
 *
 * @param {Status} status
 */
export function catchUpCard({ nodes, copying }) {
  const behind = nodes.filter((node) => node.up && node.replicas < assignedReplicas(node));
  return behind.length === 0 && !copying
    ? nothing
    : card("Replicas catching up", [behind.map(nodeProgress), copying ? remainder(copying) : nothing]);
}

/** @param {Node} node */
function nodeProgress(node) {
  const total = assignedReplicas(node);
  return html`<p>
    <strong>Node ${node.id}:</strong> ${number(node.replicas)} of ${number(total)} replicas in sync
    ${bar(node.replicas, total)}
  </p>`;
}

/** @param {NonNullable<Status["copying"]>} copying */
function remainder({ bytesLeft, bytesPerSecond: rate, secondsLeft, methods }) {
  const bound = methods?.some(({ method }) => method === "waiting") ? "Up to" : "About";
  const pace = rate ? `, which takes ${age(secondsLeft)} at ${bytesPerSecond(rate)}` : "";
  return html`<p>${bound} ${bytes(bytesLeft)} left to copy${pace}.</p>
    <ul>
      ${(methods ?? []).map((each) => html`<li>${number(each.replicas)} ${each.method}: ${each.reason}</li>`)}
    </ul>`;
}
