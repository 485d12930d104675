// Forms that mute and unmute health conditions.

/** @import { Condition, Mute } from "contract" */
import { checkboxField, selectField } from "../components/fields.js";
import { openForm } from "../components/form.js";
import { path } from "../core/api.js";
import { sentence } from "../core/format.js";
import { html, nothing } from "../core/libraries.js";

const DURATIONS = [
  { value: "3600", text: "1 hour" },
  { value: "28800", text: "8 hours" },
  { value: "86400", text: "1 day" },
  { value: "604800", text: "7 days" },
];

/** @param {Condition} condition */
export function muteCondition({ code, subject, message }) {
  openForm({
    title: `Mute ${code}`,
    content: html`<p>${sentence(message)}</p>
      <p>A muted condition stays in the list, but does not count for the cluster's health.</p>
      ${selectField("Duration", "seconds", DURATIONS)}
      ${subject ? checkboxField(`Mute every condition with this code, not only for ${subject}`, "all") : nothing}`,
    submit: "Mute",
    change: ({ seconds, all }) => ({
      method: "PUT",
      url: path`/v1/health/mutes/${code}`,
      body: { seconds: Number(seconds), subject: all || !subject ? undefined : subject },
    }),
    confirmation: () => `Muted ${code}.`,
  });
}

/** @param {Mute} mute */
export function unmute({ code, subject }) {
  openForm({
    title: `Unmute ${code}`,
    content: html`<p>The condition will count for the cluster's health again.</p>`,
    submit: "Unmute",
    change: () => ({
      method: "DELETE",
      url: path`/v1/health/mutes/${code}` + (subject ? `?subject=${encodeURIComponent(subject)}` : ""),
    }),
    confirmation: () => `Unmuted ${code}.`,
  });
}
