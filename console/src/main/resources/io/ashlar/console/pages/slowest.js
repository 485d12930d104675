// The slowest recent commands of hosts.

/** @import { SlowCommand, SlowCommands } from "contract" */
/** @import { Resource } from "../core/polling.js" */
/** @import { Page } from "../core/router.js" */
import { longestStages } from "../components/stages.js";
import { Table } from "../components/table.js";
import { card, loaded, pageHeading, remark, volumeAnchor } from "../components/widgets.js";
import { bytes, millis, time, words } from "../core/format.js";
import { html, nothing } from "../core/libraries.js";

/** @type {Table<SlowCommand>} */
const table = new Table({
  noun: "commands",
  empty: "No host has sent a command in that time.",
  key: ({ id }) => id,
  searchText: ({ volume, host, operation }) => `${volume} ${host} ${operation}`,
  columns: [
    { title: "Began", kind: "time", cell: ({ began }) => time(began), sortKey: ({ began }) => began },
    { title: "Volume", kind: "text", cell: ({ volume, host }) => html`${volumeAnchor(volume)}<small>${host}</small>` },
    { title: "Command", cell: operation },
    { title: "Latency", kind: "number", cell: (command) => millis(command.millis), sortKey: (each) => each.millis },
    { title: "Longest stages", cell: ({ stages }) => longestStages(stages) },
    { title: "Answered last", kind: "text", cell: replica },
  ],
});

/** @param {SlowCommand} command */
function operation(command) {
  const size = command.bytes > 0 ? ` ${bytes(command.bytes)}` : "";
  return html`${command.operation}${size}${remark(command.error && `failed: ${words(command.error)}`)}`;
}

/** @param {SlowCommand} command */
function replica({ lastReplica }) {
  if (!lastReplica) {
    return "Unknown";
  }
  const { node, device, directory, disks } = lastReplica;
  const where = [directory ?? device, ...(disks ?? []).map(({ name, serial }) => `${name} ${serial ?? ""}`)];
  return html`Node&nbsp;${node}<small>${device ? where.join(", ") : "Catching up"}</small>`;
}

/** @type {Page} */
export function slowestPage({ poller }) {
  // Each answer collects up to a megabyte from every node.
  /** @type {Resource<SlowCommands>} */
  const slowest = poller.poll("/v1/slowest?seconds=900&rows=100", { pauseMillis: 30_000 });
  return () => [
    pageHeading("Slow commands"),
    loaded(slowest, ({ commands, silentNodes }) => [
      silentNodes.length > 0
        ? html`<p class="notice warning">The commands of these nodes are missing: ${silentNodes.join(", ")}.</p>`
        : nothing,
      card("The slowest of the last 15 minutes", table.render(commands)),
    ]),
  ];
}
