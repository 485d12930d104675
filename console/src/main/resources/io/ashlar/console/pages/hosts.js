// The hosts, their volumes, and their paths to the nodes.

/** @import { Host, HostPath, HostPaths } from "contract" */
/** @import { Resource } from "../core/polling.js" */
/** @import { Page } from "../core/router.js" */
import { createHost } from "../actions/hosts.js";
import { compare, Table } from "../components/table.js";
import { action, badge, card, loaded, pageHeading, volumeAnchor } from "../components/widgets.js";
import { count } from "../core/format.js";
import { html, nothing } from "../core/libraries.js";

const VOLUMES_SHOWN = 4;

/** @typedef {{ name: string, host?: Host, paths: HostPath[] }} HostRow without a host if it was never added */

/** @type {Table<HostRow>} */
const hostsTable = new Table({
  noun: "hosts",
  empty: "No host has been added, and none is connected.",
  key: (row) => row.name,
  searchText: ({ name, host }) =>
    [name, ...(host?.nqns ?? []), ...(host?.mappings ?? []).map((m) => m.volume)].join(" "),
  columns: [
    { title: "Host", kind: "text", cell: hostName, sortKey: (row) => row.name },
    { title: "Paths", cell: connectivity, sortKey: (row) => row.paths.length },
    { title: "Authentication", cell: ({ host }) => (host && authentication(host)) || "None" },
    { title: "Volumes", kind: "text", cell: volumes, sortKey: ({ host }) => host?.mappings.length ?? 0 },
  ],
});

/** @type {Table<HostPath>} */
const pathsTable = new Table({
  noun: "paths",
  empty: "No host is connected.",
  key: (path) => `${path.node} ${path.initiatorPort}`,
  searchText: (path) => `${path.host} node${path.node} ${protocolName(path)} ${path.initiatorPort}`,
  columns: [
    { title: "Host", kind: "text", cell: (path) => path.host, sortKey: (path) => path.host },
    { title: "Node", cell: (path) => `Node ${path.node}`, sortKey: (path) => path.node },
    { title: "Protocol", cell: protocolName, sortKey: protocolName },
    { title: "Initiator port", kind: "text", cell: (path) => html`<code>${path.initiatorPort}</code>` },
  ],
});

/** @type {Page} */
export function hostsPage({ poller }) {
  /** @type {Resource<Host[]>} */
  const hosts = poller.poll("/v1/hosts");
  /** @type {Resource<HostPaths>} */
  const paths = poller.poll("/v1/paths");
  return () =>
    html`${pageHeading("Hosts and paths", action("Add host", createHost, { style: "primary" }))}
    ${loaded(paths, (current) => [
      silentNodes(current),
      card(
        "Hosts",
        loaded(hosts, (all) => hostsTable.render(rows(all, current.paths))),
      ),
      card("Paths", pathsTable.render(current.paths)),
    ])}`;
}

/** @param {HostPaths} paths */
function silentNodes({ silent }) {
  return silent.length > 0
    ? html`<p class="notice warning">Paths to nodes that do not respond are not shown: node ${silent.join(", ")}.</p>`
    : nothing;
}

/**
 * @param {Host[]} hosts
 * @param {HostPath[]} paths
 */
function rows(hosts, paths) {
  /** @type {Map<string, HostRow>} */
  const byName = new Map(hosts.map((host) => [host.name, { name: host.name, host, paths: [] }]));
  for (const path of paths) {
    const row = byName.get(path.host) ?? { name: path.host, paths: [] };
    row.paths.push(path);
    byName.set(path.host, row);
  }
  return [...byName.values()].sort((a, b) => compare(a.name, b.name));
}

/** @param {HostRow} row */
function hostName({ name, host }) {
  return html`<strong>${name}</strong>${host?.nqns?.map((nqn) => html`<small>${nqn}</small>`)}`;
}

/** @param {HostRow} row */
function connectivity({ paths }) {
  const nodes = [...new Set(paths.map((path) => path.node))];
  if (nodes.length === 0) {
    return badge("Not connected", "neutral");
  }
  return html`${badge(count(paths.length, "path"), nodes.length > 1 ? "good" : "warning")}
    <small>${nodes.length > 1 ? `To nodes ${nodes.join(", ")}` : `Only to node ${nodes[0]}`}</small>`;
}

/** @param {Host} host */
function authentication({ chap, dhchap, tls }) {
  /** @type {(method: string, mode: Host["chap"]) => string | false} */
  const text = (method, mode) => (mode === "MUTUAL" ? `Mutual ${method}` : mode === "ONE_WAY" && method);
  return [text("CHAP", chap), text("DH-HMAC-CHAP", dhchap), tls && "TLS"].filter(Boolean).join(", ");
}

/** @param {HostRow} row */
function volumes({ name, host }) {
  if (!host) {
    return html`Only those mapped to any host ${action("Add host", () => createHost(name), { subject: name })}`;
  }
  const moreCount = host.mappings.length - VOLUMES_SHOWN;
  const shown = host.mappings
    .slice(0, VOLUMES_SHOWN)
    .map(({ volume, lun }) => html`<span class="chip">${volumeAnchor(volume)} LUN ${lun}</span>`);
  return shown.length > 0 ? html`${shown}${moreCount > 0 ? ` and ${moreCount} more` : nothing}` : "None";
}

/** @param {HostPath} path */
function protocolName({ protocol, transport }) {
  return protocol === "iscsi" ? "iSCSI" : `NVMe/${transport.toUpperCase()}`;
}
