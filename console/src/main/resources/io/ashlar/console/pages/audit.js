// Who changed what, newest first.

/** @import { Audit } from "contract" */
/** @import { Resource } from "../core/polling.js" */
/** @import { Page } from "../core/router.js" */
import { Table } from "../components/table.js";
import { loaded, pageHeading } from "../components/widgets.js";
import { time } from "../core/format.js";
import { html } from "../core/libraries.js";

/** All that the cluster keeps, so that a search misses nothing. */
const ENTRIES_MAX = 4096;
const PAUSE_MILLIS = 15_000;

/** @type {Table<Audit>} */
const table = new Table({
  noun: "audit entries",
  key: (entry) => entry.index,
  searchText: (entry) => [time(entry.time), caller(entry), entry.address, entry.action, entry.detail].join(" "),
  columns: [
    { title: "Time", kind: "time", cell: (entry) => time(entry.time), sortKey: (entry) => entry.index },
    {
      title: "Caller",
      kind: "text",
      cell: (entry) => html`${caller(entry)}<small>From ${entry.address} to node ${entry.node}</small>`,
      sortKey: caller,
    },
    {
      title: "Request",
      kind: "text",
      cell: (entry) => html`<code>${entry.action}</code><small><code>${entry.detail}</code></small>`,
    },
  ],
});

/** @type {Page} */
export function auditPage({ poller }) {
  /** @type {Resource<Audit[]>} */
  const entries = poller.poll(`/v1/audit?limit=${ENTRIES_MAX}`, { pauseMillis: PAUSE_MILLIS });
  return () =>
    html`${pageHeading("Audit log")}
      <div class="card">${loaded(entries, (all) => table.render(all.toReversed()))}</div>`;
}

/** @param {Audit} entry */
function caller({ token, user }) {
  return (
    [token && `Token ${token}`, user && `${token ? "user" : "User"} ${user}`].filter(Boolean).join(", ") || "Anonymous"
  );
}
