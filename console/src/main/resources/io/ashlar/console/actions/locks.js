// Forms for the cluster lock.

/** @import { DelayedChange, Locks, SetLocks } from "contract" */
import { textField } from "../components/fields.js";
import { openConfirmation, openForm } from "../components/form.js";
import { ApiError, path } from "../core/api.js";
import { duration } from "../core/format.js";
import { html } from "../core/libraries.js";
import { parseSeconds } from "../core/parse.js";

/** @param {Locks} locks */
export function editLocks({ delaySeconds, trashSecondsMin, lockSecondsMax }) {
  openForm({
    title: "Edit the cluster lock",
    content: [
      html`<p>With a delay, every change that weakens the protection of data waits that long, also one of this lock.</p>`,
      textField("Delay", "delay", { value: duration(delaySeconds), hint: "Up to 30 d; 0 turns the lock off." }),
      textField("Least time in the trash", "trash", { value: duration(trashSecondsMin), hint: "Needs a delay." }),
      textField("Longest lock", "longest", {
        value: duration(lockSecondsMax),
        hint: "Of a snapshot or a repository. Only root on a node can raise it.",
      }),
    ],
    submit: "Save",
    check: async ({ delay, trash }) => {
      if (parseSeconds(delay) === 0 && ![0, trashSecondsMin].includes(parseSeconds(trash) ?? 0)) {
        throw new ApiError("invalid", '"Least time in the trash" applies only with a delay', 'enter a "Delay" too');
      }
    },
    change: ({ delay, trash, longest }) => ({
      method: "PATCH",
      url: "/v1/locks",
      body: /** @satisfies {SetLocks} */ ({
        delaySeconds: parseSeconds(delay),
        trashSecondsMin: parseSeconds(delay) === 0 ? undefined : parseSeconds(trash),
        lockSecondsMax: parseSeconds(longest),
      }),
    }),
    confirmation: () => "Saved the cluster lock.",
  });
}

/** @param {DelayedChange} change */
export function cancelChange({ id, description }) {
  openConfirmation({
    verb: "Withdraw",
    subject: `change ${id}`,
    effect: `This will not take effect: ${description}.`,
    change: { method: "DELETE", url: path`/v1/locks/changes/${id}` },
    done: "Withdrew",
    isDestructive: false,
  });
}
