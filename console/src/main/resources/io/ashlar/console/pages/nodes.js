// The nodes and their disks.

/** @import { Device, Node, Disk as PhysicalDisk } from "contract" */
/** @import { Resource } from "../core/polling.js" */
/** @import { Page } from "../core/router.js" */
import { beginMaintenance, endMaintenance, extendMaintenance } from "../actions/maintenance.js";
import { cordonNode, drainDisk, drainNode, uncordonDisk, uncordonNode } from "../actions/nodes.js";
import { assignedReplicas } from "../components/catch-up.js";
import { Table } from "../components/table.js";
import { action, badge, bar, card, loaded, pageHeading, remark } from "../components/widgets.js";
import { bytes, number, sentence, time, words } from "../core/format.js";
import { html, nothing } from "../core/libraries.js";

/** @typedef {{ node: Node, device: Device }} Disk */

/** @type {Table<Node>} */
const nodesTable = new Table({
  noun: "nodes",
  key: (node) => node.id,
  columns: [
    { title: "Node", cell: (node) => html`<strong>Node&nbsp;${node.id}</strong>`, sortKey: (node) => node.id },
    { title: "State", cell: nodeState, sortKey: (node) => Number(node.up) },
    { title: "Raft", cell: (node) => (node.leader ? "Leader" : node.voter ? "Voter" : "No vote") },
    { title: "Failure domain", cell: location, sortKey: (node) => `${node.site ?? ""} ${node.failureDomain}` },
    { title: "Version", cell: (node) => node.build?.software ?? "Unknown" },
    { title: "Portals", cell: portals },
    { title: "Volumes", kind: "number", cell: (node) => number(node.volumes), sortKey: (node) => node.volumes },
    { title: "Primaries", kind: "number", cell: (node) => number(node.primaries), sortKey: (node) => node.primaries },
    { title: "Replicas", kind: "number", cell: replicas, sortKey: assignedReplicas },
    { title: "Actions", kind: "buttons", cell: nodeButtons },
  ],
});

/** @type {Table<Disk>} */
const disksTable = new Table({
  noun: "disks",
  key: ({ node, device }) => `${node.id} ${device.id}`,
  searchText: ({ node, device: { id, directory, failure, disks } }) =>
    [`node${node.id}`, id, directory, failure, ...(disks ?? []).map(({ serial }) => serial)].join(" "),
  columns: [
    {
      title: "Disk",
      kind: "text",
      cell: ({ device }) => html`${device.directory}<small><code>${device.id}</code></small>`,
    },
    { title: "Node", cell: ({ node }) => `Node ${node.id}`, sortKey: ({ node }) => node.id },
    { title: "Class", cell: diskClass, sortKey: ({ device }) => device.deviceClass ?? "" },
    { title: "State", cell: diskState },
    { title: "SMART", kind: "text", cell: ({ device }) => device.disks?.map(smart) ?? "Unknown" },
    {
      title: "Used",
      kind: "text",
      cell: usage,
      sortKey: ({ device }) => (device.usedBytes ?? 0) / (device.capacityBytes || 1),
    },
    { title: "Replicas", kind: "number", cell: ({ device }) => number(device.replicas) },
    { title: "Actions", kind: "buttons", cell: diskButton },
  ],
});

/** @type {Page} */
export function nodesPage({ poller }) {
  /** @type {Resource<Node[]>} */
  const nodes = poller.poll("/v1/nodes");
  return () =>
    html`${pageHeading("Nodes and disks")}
    ${loaded(nodes, (all) => [
      card("Nodes", nodesTable.render(all)),
      card("Disks", disksTable.render(all.flatMap((node) => node.devices.map((device) => ({ node, device }))))),
    ])}`;
}

/** @param {Node} node */
function nodeState({ up, inTouch, adminState, obstacle, maintenanceUntil }) {
  const liveness = !up ? badge("Down", "critical") : inTouch ? badge("Up", "good") : badge("No quorum", "critical");
  return html`${liveness} ${adminState === "ACTIVE" ? nothing : badge(words(adminState), "info")}
  ${maintenanceUntil ? html`${badge("Maintenance", "info")}<small>until ${time(maintenanceUntil)}</small>` : nothing}
  ${remark(obstacle)}`;
}

/** @param {Node} node */
function replicas(node) {
  const total = assignedReplicas(node);
  const inSync = node.up ? node.replicas : 0;
  return html`${number(total)}${inSync < total ? html`<small>${number(inSync)} in sync</small>` : nothing}`;
}

/** @param {Node} node */
function location({ failureDomain, site }) {
  return html`${failureDomain}${remark(site && `site ${site}`)}`;
}

/** @param {Disk} disk */
function diskClass({ device: { deviceClass, indexDirectory } }) {
  return html`${deviceClass ?? "Unknown"}${remark(indexDirectory && "index on another disk")}`;
}

/** @param {Node} node */
function portals({ witness, addresses: { iscsiPortals, nvmePortals, nvmeRdmaPortals } }) {
  if (witness) {
    return badge("Witness", "neutral");
  }
  return html`<div>iSCSI&nbsp;${iscsiPortals.join(", ")}</div>
    ${nvmePortals.length > 0 ? html`<div>NVMe&nbsp;${nvmePortals.join(", ")}</div>` : nothing}
    ${nvmeRdmaPortals.length > 0 ? html`<div>NVMe/RDMA&nbsp;${nvmeRdmaPortals.join(", ")}</div>` : nothing}`;
}

/** @param {Disk} disk */
function diskState({ device }) {
  if (device.failure) {
    return html`${badge(device.foreign ? "Foreign" : "Failed", "critical")}<small>${sentence(device.failure)}</small>`;
  }
  if (device.writable == null) {
    return badge("Unknown", "neutral");
  }
  if (device.draining) {
    return badge(device.replicas === 0 && !device.fragments ? "Drained" : "Draining", "info");
  }
  if (!device.writable) {
    return badge("Full", "critical");
  }
  return device.nearlyFull ? badge("Nearly full", "warning") : badge("Healthy", "good");
}

/** @param {PhysicalDisk} disk */
function smart({ name, status, problem, unanswered, model, serial, slot, wearPercent, temperatureCelsius }) {
  const tone = status === "OK" ? "good" : status === "UNKNOWN" ? "neutral" : "warning";
  const details = [
    model,
    serial,
    slot,
    wearPercent == null ? null : `${wearPercent} % worn`,
    temperatureCelsius == null ? null : `${temperatureCelsius} °C`,
  ];
  const silence = unanswered == null ? null : `no new report: ${unanswered}`;
  return html`<div>${name} ${badge(status === "OK" ? "OK" : words(status), tone)}
    <small>${details.filter(Boolean).join(", ")}</small>${remark(problem)}${remark(silence)}</div>`;
}

/** @param {Disk} disk */
function usage({ device: { usedBytes, capacityBytes, nearlyFull } }) {
  return usedBytes == null || capacityBytes == null
    ? bytes(null)
    : html`${bytes(usedBytes)} of ${bytes(capacityBytes)}${bar(usedBytes, capacityBytes, nearlyFull ? "warning" : "info")}`;
}

/** @param {Node} node */
function nodeButtons({ id, adminState, maintenanceUntil }) {
  const options = { subject: `node ${id}`, needsAdmin: true };
  return [
    maintenanceUntil
      ? [
          action("End maintenance", () => endMaintenance(id), options),
          action("Extend", () => extendMaintenance(id), options),
        ]
      : action("Begin maintenance", () => beginMaintenance(id), options),
    adminState === "ACTIVE"
      ? action("Cordon", () => cordonNode(id), options)
      : action("Uncordon", () => uncordonNode(id), options),
    adminState === "DRAINING" ? nothing : action("Drain", () => drainNode(id), options),
  ];
}

/** @param {Disk} disk */
function diskButton({ node, device }) {
  const options = { subject: `disk ${device.directory ?? device.id} of node ${node.id}`, needsAdmin: true };
  const disabledReason = node.devices.length > 1 ? undefined : "The node has no other disk; drain the node instead";
  return device.draining
    ? action("Uncordon", () => uncordonDisk(node.id, device), options)
    : action("Drain", () => drainDisk(node.id, device), { ...options, disabledReason });
}
