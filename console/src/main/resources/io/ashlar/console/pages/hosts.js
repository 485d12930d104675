// The hosts, their groups and volumes, and their paths to the nodes.

/** @import { Host, HostGroup, HostPath, HostPaths } from "contract" */
/** @import { Resource } from "../core/polling.js" */
/** @import { Page } from "../core/router.js" */
import { addMember, createHostGroup, deleteHostGroup, removeMember } from "../actions/host-groups.js";
import { createHost } from "../actions/hosts.js";
import { hasSecret, SECRET_KINDS } from "../actions/secrets.js";
import { compare, Table } from "../components/table.js";
import { action, anchor, badge, card, chips, loaded, pageHeading, volumeAnchor } from "../components/widgets.js";
import { count } from "../core/format.js";
import { html, nothing } from "../core/libraries.js";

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

/** @type {Table<HostGroup>} */
const groupsTable = new Table({
  noun: "host groups",
  key: (group) => group.name,
  searchText: ({ name, hosts }) => [name, ...hosts].join(" "),
  columns: [
    { title: "Group", cell: ({ name }) => html`<strong>${name}</strong>` },
    { title: "Hosts", kind: "text", cell: ({ hosts }) => chips(hosts.map((host) => anchor("hosts", host))) },
    { title: "Volumes", kind: "text", cell: mappingChips },
    {
      title: "Actions",
      kind: "buttons",
      cell: (group) => [
        action("Add member", () => addMember(group.name), { subject: group.name }),
        group.hosts.length > 0
          ? action("Remove member", () => removeMember(group.name), { subject: group.name })
          : nothing,
        action("Delete", () => deleteHostGroup(group.name), { subject: group.name, style: "danger" }),
      ],
    },
  ],
});

/** @type {Page} */
export function hostsPage({ poller }) {
  /** @type {Resource<Host[]>} */
  const hosts = poller.poll("/v1/hosts");
  /** @type {Resource<HostPaths>} */
  const paths = poller.poll("/v1/paths");
  /** @type {Resource<HostGroup[]>} */
  const groups = poller.poll("/v1/host-groups");
  return () =>
    html`${pageHeading("Hosts and paths", action("Add host", createHost, { style: "primary" }))}
    ${loaded(paths, (current) => [
      silentNodes(current),
      card(
        "Hosts",
        loaded(hosts, (all) => hostsTable.render(rows(all, current.paths))),
      ),
      card("Host groups", groupsTable.renderLoaded(groups), action("Create host group", createHostGroup)),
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
  return html`<strong>${host ? anchor("hosts", name) : name}</strong> ${host?.fenced ? badge("Fenced", "critical") : nothing}
  ${host?.nqns?.map((nqn) => html`<small>${nqn}</small>`)}`;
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
function authentication(host) {
  return SECRET_KINDS.filter((kind) => hasSecret(host, kind))
    .map(({ id, title }) => (host[id] === "MUTUAL" ? `Mutual ${title}` : title))
    .join(", ");
}

/** @param {HostRow} row */
function volumes({ name, host }) {
  if (!host) {
    return html`Only those mapped to any host ${action("Add host", () => createHost(name), { subject: name })}`;
  }
  return mappingChips(host);
}

/** @param {Host | HostGroup} owner */
function mappingChips({ mappings }) {
  return chips(mappings.map(({ volume, lun }) => html`${volumeAnchor(volume)} LUN ${lun}`));
}

/** @param {HostPath} path */
function protocolName({ protocol, transport }) {
  return protocol === "iscsi" ? "iSCSI" : `NVMe/${transport.toUpperCase()}`;
}
