// Forms that change snapshot schedules.

/** @import { Schedule, SetSchedule } from "contract" */
import { periodFields, textField, volumesField } from "../components/fields.js";
import { openConfirmation, openForm, unusedName } from "../components/form.js";
import { path, request } from "../core/api.js";
import { duration, SECONDS } from "../core/format.js";
import { nothing } from "../core/libraries.js";
import { parseCount, parseList, parseSeconds } from "../core/parse.js";

/** @param {Schedule} [schedule] a new one if absent */
export async function editSchedule(schedule) {
  /** @type {Schedule[]} */
  const existing = await request("GET", "/v1/schedules");
  openForm({
    title: schedule ? `Edit schedule ${schedule.name}` : "Create a schedule",
    content: [
      schedule ? nothing : textField("Name", "name", { hint: "The names of its snapshots start with it." }),
      await volumesField(schedule?.volumes),
      periodFields(schedule ?? { everySeconds: SECONDS.h, atSeconds: 0 }),
      textField("Keep", "keep", {
        value: schedule?.keep ?? 24,
        hint: "Snapshots per volume. Older ones are deleted when the next is taken.",
      }),
      textField("Lock for", "lock", {
        value: schedule?.lockSeconds ? duration(schedule.lockSeconds) : "",
        isOptional: true,
        hint: "Such as 14 d. No token can delete a snapshot until then.",
      }),
    ],
    submit: "Save",
    change: ({ name, volumes, every, at, keep, lock }) => ({
      method: "PUT",
      url: path`/v1/schedules/${schedule?.name ?? unusedName(name, existing)}`,
      body: /** @satisfies {SetSchedule} */ ({
        volumes: parseList(volumes),
        everySeconds: parseSeconds(every),
        atSeconds: parseSeconds(at),
        keep: parseCount(keep),
        lockSeconds: parseSeconds(lock || "0"),
      }),
    }),
    confirmation: ({ name }) => `Saved schedule ${schedule?.name ?? name}.`,
  });
}

/** @param {string} name */
export function deleteSchedule(name) {
  openConfirmation({
    verb: "Delete",
    subject: `schedule ${name}`,
    effect: "Its snapshots are kept.",
    change: { method: "DELETE", url: path`/v1/schedules/${name}` },
    done: "Deleted",
  });
}
