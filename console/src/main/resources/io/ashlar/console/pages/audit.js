// Who changed what, and what happened to the cluster, newest first.

/** @import { Audit, ClusterEvent } from "contract" */
/** @import { Resource } from "../core/polling.js" */
/** @import { Page } from "../core/router.js" */
import { Table } from "../components/table.js";
import { loaded, pageHeading, stateBadge } from "../components/widgets.js";
import { capitalized, time } from "../core/format.js";
import { html, nothing } from "../core/libraries.js";

/** All that the cluster keeps, so that a search misses nothing. */
const ENTRIES_MAX = 6144;
const PAUSE_MILLIS = 15_000;

/**
 * @typedef {object} LogRow
 * @property {string} key
 * @property {string} instant
 * @property {string} who
 * @property {string} origin
 * @property {string} what
 * @property {string} [state] of an event
 * @property {string} [http] the request of a change
 */

/** @type {Table<LogRow>} */
const table = new Table({
  noun: "changes and events",
  key: (row) => row.key,
  searchText: (row) => [time(row.instant), row.who, row.origin, row.what, row.state, row.http].join(" "),
  columns: [
    { title: "Time", kind: "time", cell: (row) => time(row.instant), sortKey: (row) => row.instant },
    {
      title: "Who",
      kind: "text",
      cell: (row) => html`${row.who}<small>${row.origin}</small>`,
      sortKey: (row) => row.who,
    },
    {
      title: "What",
      kind: "text",
      cell: (row) =>
        html`${row.state ? stateBadge(row.state) : nothing} <span title=${row.http ?? nothing}>${capitalized(row.what)}</span>`,
    },
  ],
});

/** @type {Page} */
export function auditPage({ poller, session }) {
  /** @type {Resource<Audit[]>} */
  const entries = poller.poll(`/v1/audit?limit=${ENTRIES_MAX}`, { pauseMillis: PAUSE_MILLIS });
  /** @type {Resource<ClusterEvent[]>} unlike the audit log, these are served without a quorum */
  const events = session.identity.project ? { data: [] } : poller.poll("/v1/events", { pauseMillis: PAUSE_MILLIS });
  /** @param {ClusterEvent[]} all */
  const rows = (all) =>
    [...(entries.data ?? []).map(changeRow), ...all.flatMap(eventRows)]
      .sort((a, b) => Date.parse(a.instant) - Date.parse(b.instant))
      .reverse();
  return () =>
    html`${pageHeading("Audit log and events")}
      <div class="card">${loaded(entries, () => nothing)}${loaded(events, (all) => table.render(rows(all)))}</div>`;
}

/**
 * @param {Audit} entry
 * @returns {LogRow}
 */
function changeRow(entry) {
  const isAutomatic = entry.address === "cluster";
  const caller = [entry.token && `token ${entry.token}`, entry.user && `user ${entry.user}`].filter(Boolean).join(", ");
  return {
    key: String(entry.index),
    instant: entry.time,
    who: isAutomatic ? "Cluster" : capitalized(caller || "anonymous"),
    origin: isAutomatic ? "" : `From ${entry.address} to node ${entry.node}`,
    what: entry.summary ?? entry.action,
    http: `${entry.action} ${entry.detail ?? ""}`,
  };
}

/**
 * @param {ClusterEvent} event
 * @returns {LogRow[]} for its beginning and its end
 */
function eventRows({ code, subject, severity, message, began, ended }) {
  const row = {
    key: `${code} ${subject} ${began}`,
    instant: began,
    who: "Cluster event",
    origin: code,
    what: message,
    state: severity,
  };
  return ended ? [row, { ...row, key: `${row.key} ended`, instant: ended, state: "RESOLVED" }] : [row];
}
