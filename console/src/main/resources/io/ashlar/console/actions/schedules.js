// Forms that change snapshot schedules.

/** @import { SetSchedule } from "contract" */
import { periodFields, textField } from "../components/fields.js";
import { openConfirmation, openForm } from "../components/form.js";
import { path } from "../core/api.js";
import { duration, SECONDS } from "../core/format.js";
import { nothing } from "../core/libraries.js";
import { load, requireUnused, unchanged, unchangedFromNow } from "../core/objects.js";
import { parseCount, parseSeconds } from "../core/parse.js";
import { emptySelectionWarning, parseSelection, selectionFields } from "./selection.js";

/** @param {string} [existing] the name of a schedule; a new one if absent */
export async function editSchedule(existing) {
  const schedule = existing ? await load("schedules", existing) : undefined;
  openForm({
    title: schedule ? `Edit schedule ${schedule.name}` : "Create a schedule",
    content: [
      schedule ? nothing : textField("Name", "name", { hint: "The names of its snapshots start with it." }),
      await selectionFields(schedule),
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
    check: schedule ? unchanged("schedules", schedule) : ({ name }) => requireUnused("schedules", name),
    change: ({ name, every, at, keep, lock, ...selection }) => ({
      method: "PUT",
      url: path`/v1/schedules/${existing ?? name}`,
      body: /** @satisfies {SetSchedule} */ ({
        ...parseSelection(selection),
        everySeconds: parseSeconds(every),
        atSeconds: parseSeconds(at),
        keep: parseCount(keep),
        lockSeconds: parseSeconds(lock || "0"),
      }),
    }),
    confirmation: ({ name }) => `Saved schedule ${existing ?? name}.`,
    warning: emptySelectionWarning,
  });
}

/** @param {string} name */
export async function deleteSchedule(name) {
  openConfirmation({
    verb: "Delete",
    subject: `schedule ${name}`,
    effect: "Its snapshots are kept.",
    check: await unchangedFromNow("schedules", name),
    change: { method: "DELETE", url: path`/v1/schedules/${name}` },
    done: "Deleted",
  });
}
