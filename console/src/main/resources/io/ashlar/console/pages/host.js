// One host: its volumes, secrets and NQNs.

/** @import { Host, Mapping } from "contract" */
/** @import { SecretKind } from "../actions/secrets.js" */
/** @import { Resource } from "../core/polling.js" */
/** @import { Page } from "../core/router.js" */
import { addNqn, deleteHost, fenceHost, removeNqn, unfenceHost } from "../actions/hosts.js";
import { unmapFromHost } from "../actions/mappings.js";
import { hasSecret, removeSecret, SECRET_KINDS, setSecret } from "../actions/secrets.js";
import { Table } from "../components/table.js";
import { action, badge, card, ifFound, loaded, pageHeading, volumeAnchor } from "../components/widgets.js";
import { path } from "../core/api.js";
import { html, nothing } from "../core/libraries.js";

/** @typedef {{ host: Host, kind: SecretKind }} SecretRow */

/** @type {Table<SecretRow>} */
const secretsTable = new Table({
  noun: "secrets",
  key: ({ kind }) => kind.id,
  columns: [
    { title: "Method", cell: ({ kind }) => kind.title },
    { title: "Protocol", cell: ({ kind }) => kind.protocol },
    { title: "State", cell: secretState },
    {
      title: "Actions",
      kind: "buttons",
      cell: ({ host, kind }) => [
        action("Set", () => setSecret(host.name, kind), { subject: kind.title }),
        hasSecret(host, kind)
          ? action("Remove", () => removeSecret(host.name, kind), { subject: kind.title, style: "danger" })
          : nothing,
      ],
    },
  ],
});

/** @type {Page} */
export function hostPage({ poller, name }) {
  /** @type {Resource<Host>} */
  const host = poller.poll(path`/v1/hosts/${name}`);
  const tables = { mappings: mappingsTable(), nqns: nqnsTable(name) };
  /** @param {Host} shown */
  const body = (shown) =>
    html`${shown.fenced ? html`<p class="notice critical">This host is fenced, and has no access to any volume.</p>` : nothing}
      ${shown.site ? html`<p class="notice">This host is in site ${shown.site}.</p>` : nothing}
      ${card("Volumes", tables.mappings.render(shown.mappings))}
      <div class="columns">
        ${card("Authentication", secretsTable.render(SECRET_KINDS.map((kind) => ({ host: shown, kind }))))}
        ${card(
          "NQNs",
          tables.nqns.render(shown.nqns ?? []),
          action("Add NQN", () => addNqn(name)),
        )}
      </div>`;
  return () => {
    const shown = ifFound(host);
    return [pageHeading(html`<a href="#/hosts">Hosts</a> / ${name}`, shown && buttons(shown)), loaded(host, body)];
  };
}

/** @param {Host} host */
function buttons({ name, fenced }) {
  return [
    // A fence that ended with not_fenced must be repeated.
    action(fenced ? "Fence again" : "Fence", () => fenceHost(name)),
    fenced ? action("Unfence", () => unfenceHost(name)) : nothing,
    action("Delete", () => deleteHost(name), { style: "danger" }),
  ];
}

/** @param {SecretRow} row */
function secretState({ host, kind }) {
  return hasSecret(host, kind)
    ? badge(host[kind.id] === "MUTUAL" ? "Mutual" : "Required", "good")
    : badge("Off", "neutral");
}

/** @returns {Table<Mapping>} */
function mappingsTable() {
  return new Table({
    noun: "mappings",
    empty: "No volume is mapped to this host. Map one from the volume's page.",
    key: ({ volume }) => volume,
    searchText: ({ volume }) => volume,
    columns: [
      { title: "Volume", kind: "text", cell: ({ volume }) => volumeAnchor(volume), sortKey: ({ volume }) => volume },
      { title: "LUN", cell: ({ lun }) => lun, sortKey: ({ lun }) => lun },
      { title: "Access", cell: ({ readOnly }) => (readOnly ? "Read-only" : "Read and write") },
      {
        title: "Actions",
        kind: "buttons",
        cell: ({ host, volume, group }) =>
          group ? `From host group ${group}` : action("Unmap", () => unmapFromHost(host, volume), { subject: volume }),
      },
    ],
  });
}

/**
 * @param {string} host
 * @returns {Table<string>}
 */
function nqnsTable(host) {
  return new Table({
    noun: "additional NQNs",
    key: (nqn) => nqn,
    columns: [
      { title: "NQN", kind: "text", cell: (nqn) => nqn },
      {
        title: "Actions",
        kind: "buttons",
        cell: (nqn) => action("Remove", () => removeNqn(host, nqn), { subject: nqn, style: "danger" }),
      },
    ],
  });
}
