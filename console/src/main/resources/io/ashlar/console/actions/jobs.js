// Forms that start and control jobs.

/** @import { StartJob } from "contract" */
import { checkboxField } from "../components/fields.js";
import { openConfirmation, openForm } from "../components/form.js";
import { path } from "../core/api.js";
import { html } from "../core/libraries.js";

export function startScrub() {
  openForm({
    title: "Start a scrub",
    content: [
      html`<p>A scrub compares the replicas of all volumes, and repairs them.</p>`,
      checkboxField("Deep: read every block", "deep"),
    ],
    submit: "Start",
    change: ({ deep }) => ({
      method: "POST",
      url: "/v1/jobs",
      body: /** @satisfies {StartJob} */ ({ kind: "SCRUB", deep: Boolean(deep) }),
    }),
    confirmation: () => "Started a scrub.",
  });
}

export function startRebalance() {
  openConfirmation({
    verb: "Start",
    subject: "a rebalance",
    effect: "Replicas move until each node has its share.",
    change: { method: "POST", url: "/v1/jobs", body: /** @satisfies {StartJob} */ ({ kind: "REBALANCE" }) },
    done: "Started",
  });
}

/** @param {number} id */
export function pauseJob(id) {
  openConfirmation({
    verb: "Pause",
    subject: `job ${id}`,
    effect: "It starts no new work until you resume it.",
    change: { method: "POST", url: path`/v1/jobs/${id}/pause` },
    done: "Paused",
  });
}

/** @param {number} id */
export function resumeJob(id) {
  openConfirmation({
    verb: "Resume",
    subject: `job ${id}`,
    effect: "It continues where it stopped.",
    change: { method: "POST", url: path`/v1/jobs/${id}/resume` },
    done: "Resumed",
  });
}

/** @param {number} id */
export function cancelJob(id) {
  openConfirmation({
    verb: "Cancel job",
    subject: String(id),
    effect: "Completed work is not undone.",
    change: { method: "POST", url: path`/v1/jobs/${id}/cancel` },
    done: "Cancelled job",
    isDestructive: true,
  });
}
