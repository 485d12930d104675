// Forms that change and run backup policies.

/** @import { BackupPolicy, BackupRepository, SetBackupPolicy } from "contract" */
import { namesField, periodFields, rateField, sideBySide, textField, volumesField } from "../components/fields.js";
import { openConfirmation, openForm, unusedName } from "../components/form.js";
import { path, request } from "../core/api.js";
import { SECONDS } from "../core/format.js";
import { html, nothing } from "../core/libraries.js";
import { parseBytes, parseCount, parseList, parseSeconds } from "../core/parse.js";

const DEFAULTS = {
  everySeconds: SECONDS.d,
  atSeconds: 0,
  keepLast: 3,
  keepDaily: 7,
  keepWeekly: 4,
  keepMonthly: 6,
  bytesPerSecond: 0,
};

/** @param {BackupPolicy} [policy] a new one if absent */
export async function editPolicy(policy) {
  /** @type {BackupPolicy[]} */
  const existing = await request("GET", "/v1/backup-policies");
  /** @type {BackupRepository[]} */
  const repositories = await request("GET", "/v1/backup-repositories");
  const shown = policy ?? DEFAULTS;
  openForm({
    title: policy ? `Edit policy ${policy.name}` : "Create a backup policy",
    content: [
      policy ? nothing : textField("Name", "name"),
      namesField("Repository", "repository", repositories, policy?.repository),
      await volumesField(policy?.volumes),
      sideBySide(
        textField("And those with labels", "labels", {
          value: policy?.labels?.join(", "),
          isOptional: true,
          hint: "KEY or KEY=VALUE; all must match.",
        }),
        textField("Of project", "project", { value: policy?.project ?? "", isOptional: true }),
      ),
      periodFields(shown),
      sideBySide(
        textField("Keep last", "last", { value: shown.keepLast }),
        textField("Daily", "daily", { value: shown.keepDaily }),
        textField("Weekly", "weekly", { value: shown.keepWeekly }),
        textField("Monthly", "monthly", { value: shown.keepMonthly }),
      ),
      html`<p class="hint">After each backup, those that none of these numbers keeps are deleted.</p>`,
      rateField(shown.bytesPerSecond),
    ],
    submit: "Save",
    change: ({ name, repository, volumes, labels, project, every, at, last, daily, weekly, monthly, rate }) => ({
      method: "PUT",
      url: path`/v1/backup-policies/${policy?.name ?? unusedName(name, existing)}`,
      body: /** @satisfies {SetBackupPolicy} */ ({
        repository,
        volumes: parseList(volumes),
        labels: parseList(labels),
        project,
        everySeconds: parseSeconds(every),
        atSeconds: parseSeconds(at),
        keepLast: parseCount(last),
        keepDaily: parseCount(daily),
        keepWeekly: parseCount(weekly),
        keepMonthly: parseCount(monthly),
        bytesPerSecond: parseBytes(rate) ?? 0,
      }),
    }),
    confirmation: ({ name }) => `Saved policy ${policy?.name ?? name}.`,
  });
}

/** @param {string} name */
export function runPolicy(name) {
  openConfirmation({
    verb: "Run",
    subject: `policy ${name}`,
    effect: "Its volumes are backed up now.",
    change: { method: "POST", url: path`/v1/backup-policies/${name}/run` },
    done: "Started",
  });
}

/** @param {string} name */
export function verifyPolicy(name) {
  openConfirmation({
    verb: "Verify",
    subject: `the backups of ${name}`,
    effect: "All of them are downloaded and authenticated.",
    change: { method: "POST", url: path`/v1/backup-policies/${name}/verify` },
    done: "Verifying",
  });
}

/** @param {string} name */
export function deletePolicy(name) {
  openConfirmation({
    verb: "Delete",
    subject: `policy ${name}`,
    effect: "It takes no more backups. The existing ones are kept.",
    change: { method: "DELETE", url: path`/v1/backup-policies/${name}` },
    done: "Deleted",
  });
}
