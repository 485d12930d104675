// The snapshot schedules.

/** @import { Schedule } from "contract" */
/** @import { Resource } from "../core/polling.js" */
/** @import { Page } from "../core/router.js" */
import { deleteSchedule, editSchedule } from "../actions/schedules.js";
import { volumesOf } from "../actions/selection.js";
import { Table } from "../components/table.js";
import { action, chips, pageHeading, volumeAnchor } from "../components/widgets.js";
import { duration, number, time } from "../core/format.js";
import { html } from "../core/libraries.js";

/** @type {Table<Schedule>} */
const table = new Table({
  noun: "schedules",
  empty: "No schedules. A schedule takes snapshots of its volumes at one instant, and deletes its oldest.",
  key: ({ name }) => name,
  searchText: (schedule) => [schedule.name, ...volumesOf(schedule)].join(" "),
  columns: [
    { title: "Schedule", cell: ({ name }) => html`<strong>${name}</strong>`, sortKey: ({ name }) => name },
    { title: "Volumes", kind: "text", cell: (schedule) => chips(volumesOf(schedule).map(volumeAnchor)) },
    { title: "Every", kind: "number", cell: ({ everySeconds }) => duration(everySeconds) },
    { title: "Keeps", kind: "number", cell: ({ keep }) => number(keep) },
    { title: "Next", kind: "time", cell: ({ next }) => time(next), sortKey: ({ next }) => next },
    {
      title: "Actions",
      kind: "buttons",
      cell: (schedule) => [
        action("Edit", () => editSchedule(schedule.name), { subject: schedule.name }),
        action("Delete", () => deleteSchedule(schedule.name), { subject: schedule.name, style: "danger" }),
      ],
    },
  ],
});

/** @type {Page} */
export function schedulesPage({ poller }) {
  /** @type {Resource<Schedule[]>} */
  const schedules = poller.poll("/v1/schedules");
  return () =>
    html`${pageHeading("Snapshot schedules", action("Create schedule", editSchedule, { style: "primary" }))}
      <div class="card">${table.renderLoaded(schedules)}</div>`;
}
