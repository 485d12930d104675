// Long-running work: drains, rebuilds, scrubs and moves.

/** @import { Job } from "contract" */
/** @import { Resource } from "../core/polling.js" */
/** @import { Page } from "../core/router.js" */
import { cancelJob, pauseJob, resumeJob, startRebalance, startScrub } from "../actions/jobs.js";
import { Table } from "../components/table.js";
import { action, bar, loaded, pageHeading, remark, stateBadge, volumeAnchor } from "../components/widgets.js";
import { number, time, words } from "../core/format.js";
import { html, nothing } from "../core/libraries.js";

/** @type {Table<Job>} */
const table = new Table({
  noun: "jobs",
  empty: "No jobs. Rebuilds, rebalancing, drains, scrubs and moves between pools appear here.",
  key: (job) => job.id,
  searchText: (job) => `${job.id} ${kind(job)} ${state(job)} ${job.volume ?? ""} ${job.startedBy} ${job.note ?? ""}`,
  columns: [
    { title: "Job", cell: (job) => html`<strong>${kind(job)}</strong><small>Job ${job.id}</small>`, sortKey: kind },
    { title: "Subject", cell: subject },
    { title: "State", cell: (job) => stateBadge(state(job)), sortKey: state },
    { title: "Progress", kind: "text", cell: progress },
    {
      title: "Started",
      kind: "time",
      cell: (job) => html`${time(job.started)}<small>${job.startedBy}</small>`,
      sortKey: (job) => job.started,
    },
    { title: "Ended", kind: "time", cell: (job) => time(job.ended) },
    { title: "Actions", kind: "buttons", cell: (job) => (job.ended ? nothing : buttons(job)) },
  ],
});

/** @type {Page} */
export function jobsPage({ poller, session }) {
  /** @type {Resource<Job[]>} */
  const jobs = poller.poll("/v1/jobs");
  return () =>
    html`${pageHeading("Jobs", session.identity.project ? nothing : [action("Scrub", startScrub), action("Rebalance", startRebalance)])}
      <div class="card">${loaded(jobs, (all) => table.render(all.toSorted(openThenNewest)))}</div>`;
}

/**
 * @param {Job} a
 * @param {Job} b
 */
function openThenNewest(a, b) {
  return Number(Boolean(a.ended)) - Number(Boolean(b.ended)) || b.id - a.id;
}

/** @param {Job} job */
function kind(job) {
  if (job.kind === "FLATTEN") {
    return "Restore or flatten"; // the API has one kind for both
  }
  return job.deep ? "Deep scrub" : words(job.kind);
}

/** @param {Job} job the note of a running one says why it makes no progress */
function state(job) {
  return job.state === "RUNNING" && job.note ? "STALLED" : job.state;
}

/** @param {Job} job */
function subject({ volume, pool, node }) {
  if (volume) {
    return html`${volumeAnchor(volume)}${pool ? ` to pool ${pool}` : nothing}`;
  }
  return node ? `Node ${node}` : "Cluster";
}

/** @param {Job} job */
function progress({ done, total, unit, note }) {
  return html`${number(done)} of ${number(total)} ${unit}${bar(done, total)}
  ${remark(note)}`;
}

/** @param {Job} job */
function buttons(job) {
  const { id } = job;
  const options = { subject: `job ${id}`, needsAdmin: job.kind === "DRAIN" || job.kind === "REBUILD" };
  return [
    job.state === "PAUSED"
      ? action("Resume", () => resumeJob(id), options)
      : action("Pause", () => pauseJob(id), options),
    action("Cancel", () => cancelJob(id), { ...options, style: "danger" }),
  ];
}
