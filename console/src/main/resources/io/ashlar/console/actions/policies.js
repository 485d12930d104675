// Forms that change and run backup policies.

/** @import { SetBackupPolicy } from "contract" */
import { namesField, periodFields, rateField, sideBySide, textField } from "../components/fields.js";
import { openConfirmation, openForm } from "../components/form.js";
import { path } from "../core/api.js";
import { SECONDS } from "../core/format.js";
import { html, nothing } from "../core/libraries.js";
import { list, load, requireUnused, unchanged, unchangedFromNow } from "../core/objects.js";
import { parseBytes, parseCount, parseSeconds } from "../core/parse.js";
import { emptySelectionWarning, parseSelection, selectionFields } from "./selection.js";

const DEFAULTS = {
  everySeconds: SECONDS.d,
  atSeconds: 0,
  keepLast: 3,
  keepDaily: 7,
  keepWeekly: 4,
  keepMonthly: 6,
  bytesPerSecond: 0,
};

/** @param {string} [existing] the name of a policy; a new one if absent */
export async function editPolicy(existing) {
  const policy = existing ? await load("backup-policies", existing) : undefined;
  const repositories = await list("backup-repositories");
  const shown = policy ?? DEFAULTS;
  openForm({
    title: policy ? `Edit policy ${policy.name}` : "Create a backup policy",
    content: [
      policy ? nothing : textField("Name", "name"),
      namesField("Repository", "repository", repositories, policy?.repository),
      await selectionFields(policy),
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
    check: policy ? unchanged("backup-policies", policy) : ({ name }) => requireUnused("backup-policies", name),
    change: ({ name, repository, every, at, last, daily, weekly, monthly, rate, ...selection }) => ({
      method: "PUT",
      url: path`/v1/backup-policies/${existing ?? name}`,
      body: /** @satisfies {SetBackupPolicy} */ ({
        // Without a repository, the request cannot create the policy again.
        repository: repository === policy?.repository ? undefined : repository,
        ...parseSelection(selection),
        everySeconds: parseSeconds(every),
        atSeconds: parseSeconds(at),
        keepLast: parseCount(last),
        keepDaily: parseCount(daily),
        keepWeekly: parseCount(weekly),
        keepMonthly: parseCount(monthly),
        bytesPerSecond: parseBytes(rate) ?? 0,
      }),
    }),
    confirmation: ({ name }) => `Saved policy ${existing ?? name}.`,
    warning: emptySelectionWarning,
  });
}

/** @param {string} name */
export async function runPolicy(name) {
  openConfirmation({
    verb: "Run",
    subject: `policy ${name}`,
    effect: "Its volumes are backed up now.",
    check: await unchangedFromNow("backup-policies", name),
    change: { method: "POST", url: path`/v1/backup-policies/${name}/run` },
    done: "Started",
  });
}

/** @param {string} name */
export async function verifyPolicy(name) {
  openConfirmation({
    verb: "Verify",
    subject: `the backups of ${name}`,
    effect: "All of them are downloaded and authenticated.",
    check: await unchangedFromNow("backup-policies", name),
    change: { method: "POST", url: path`/v1/backup-policies/${name}/verify` },
    done: "Verifying",
  });
}

/** @param {string} name */
export async function deletePolicy(name) {
  openConfirmation({
    verb: "Delete",
    subject: `policy ${name}`,
    effect: "It takes no more backups. The existing ones are kept.",
    check: await unchangedFromNow("backup-policies", name),
    change: { method: "DELETE", url: path`/v1/backup-policies/${name}` },
    done: "Deleted",
  });
}
