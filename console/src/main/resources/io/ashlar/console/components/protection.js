// From what a volume could be recovered: its newest snapshot, backups and mirror point.

/** @import { BackupProtection, MirrorProtection, Protection } from "contract" */
/** @import { Tone } from "./widgets.js" */
import { age, count, time } from "../core/format.js";
import { html, nothing } from "../core/libraries.js";
import { anchor, badge, stateBadge } from "./widgets.js";

/** @type {Record<string, [string, Tone]>} */
const BACKUP_STATES = {
  ok: ["Backed up", "good"],
  waiting: ["Waiting", "warning"],
  overdue: ["Overdue", "warning"],
  failed: ["Failing", "critical"],
  damaged: ["Damaged", "critical"],
  excluded: ["Left out of new backups", "warning"],
};

/** @param {Protection} protection */
export function protectionFacts({ now, snapshots, lastSnapshot, lastSnapshotTime, schedules, backups, mirror }) {
  return html`<dl class="protection">
    <div>
      <dt>Last snapshot</dt>
      <dd>
        ${point(lastSnapshotTime, now)}
        ${lastSnapshot ? html`<small>${lastSnapshot}; ${count(snapshots, "snapshot")} in all</small>` : nothing}
        <small>${schedules.length > 0 ? html`Schedules: <a href="#/schedules">${schedules.join(", ")}</a>` : "In no schedule"}</small>
      </dd>
    </div>
    <div>
      <dt>Last backup</dt>
      ${backups.length > 0 ? backups.map((each) => backup(each, now)) : html`<dd><strong>In no backup policy</strong> <small>Backups of a former policy may still exist</small></dd>`}
    </div>
    <div>
      <dt>Last mirror point</dt>
      ${mirror ? mirrorPoint(mirror, now) : html`<dd><strong>In no mirror</strong></dd>`}
    </div>
  </dl>`;
}

/**
 * @param {string | null | undefined} instant
 * @param {string} now by the cluster's clock, since the browser's may differ
 */
function point(instant, now) {
  if (!instant) {
    return html`<strong>None</strong>`;
  }
  const seconds = Math.max(0, (Date.parse(now) - Date.parse(instant)) / 1000);
  return html`<strong>${age(seconds)} ago</strong> at ${time(instant)}`;
}

/**
 * @param {BackupProtection} protection without names for a project's token
 * @param {string} now
 */
function backup({ policy, repository, state, time: instant }, now) {
  return html`<dd>
    ${instant ? point(instant, now) : html`<strong>Not in the policy's newest backup</strong>`} ${badge(...(BACKUP_STATES[state] ?? [state, "neutral"]))}
    ${repository ? html`<small>Policy <a href="#/backups">${policy}</a>, in ${anchor("backups", repository)}</small>` : nothing}
  </dd>`;
}

/**
 * @param {MirrorProtection} protection without the peer for a project's token
 * @param {string} now
 */
function mirrorPoint({ name, peer, role, state, recoveryPoint }, now) {
  const direction = role === "destination" ? "from" : "to";
  return html`<dd>
    ${point(recoveryPoint, now)} ${stateBadge(state.toUpperCase())}
    ${peer ? html`<small>Mirror ${anchor("mirrors", name)}, ${direction} ${peer}</small>` : nothing}
  </dd>`;
}
