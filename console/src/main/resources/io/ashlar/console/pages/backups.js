// Backup policies, repositories and running restores.

/** @import { BackupPolicy, BackupRepository, Fill } from "contract" */
/** @import { Resource } from "../core/polling.js" */
/** @import { Page } from "../core/router.js" */
import { deletePolicy, editPolicy, runPolicy, verifyPolicy } from "../actions/policies.js";
import { addRepository, checkRepository, deleteRepository, pruneRepository } from "../actions/repositories.js";
import { volumesOf } from "../actions/selection.js";
import { stallOf } from "../components/stalls.js";
import { Table } from "../components/table.js";
import {
  action,
  anchor,
  badge,
  bar,
  bytesProgress,
  card,
  chips,
  pageHeading,
  remark,
  stateBadge,
  volumeAnchor,
} from "../components/widgets.js";
import { bytes, count, time } from "../core/format.js";
import { html } from "../core/libraries.js";
import { detailLink } from "../core/router.js";

/** @type {Table<BackupPolicy>} */
const policiesTable = new Table({
  noun: "policies",
  empty: "No volume is backed up. Add a repository, then create a policy.",
  key: ({ name }) => name,
  searchText: (policy) => [policy.name, policy.repository, ...volumesOf(policy)].join(" "),
  columns: [
    {
      title: "Policy",
      cell: ({ name, repository, repositoryBytes }) =>
        html`<strong>${name}</strong><small>${bytes(repositoryBytes)} in ${anchor("backups", repository)}</small>`,
      sortKey: ({ name }) => name,
    },
    { title: "Volumes", kind: "text", cell: (policy) => chips(volumesOf(policy).map(volumeAnchor)) },
    { title: "State", kind: "text", cell: policyState },
    {
      title: "Last backup",
      kind: "time",
      cell: ({ last }) => time(last?.time),
      sortKey: ({ last }) => last?.time ?? "",
    },
    { title: "Next", kind: "time", cell: ({ next }) => (next ? time(next) : "On request") },
    { title: "Verified", kind: "time", cell: ({ verified }) => (verified ? time(verified) : "Never") },
    {
      title: "Actions",
      kind: "buttons",
      cell: (policy) => [
        action("Run", () => runPolicy(policy.name), { subject: policy.name }),
        action("Verify", () => verifyPolicy(policy.name), {
          subject: policy.name,
          disabledReason: policy.last ? undefined : "It has no backup yet",
        }),
        action("Edit", () => editPolicy(policy.name), { subject: policy.name }),
        action("Delete", () => deletePolicy(policy.name), { subject: policy.name, style: "danger" }),
      ],
    },
  ],
});

/** @type {Table<BackupRepository>} */
const repositoriesTable = new Table({
  noun: "repositories",
  key: ({ name }) => name,
  columns: [
    { title: "Repository", cell: ({ name }) => html`<strong>${name}</strong>` },
    { title: "Location", kind: "text", cell: ({ url, endpoint }) => html`${url}<small>${endpoint}</small>` },
    { title: "Backups", cell: ({ name }) => html`<a href=${detailLink("backups", name)}>Browse and restore</a>` },
    {
      title: "Actions",
      kind: "buttons",
      cell: ({ name }) => [
        action("Check", () => checkRepository(name), { subject: name }),
        action("Prune", () => pruneRepository(name), { subject: name }),
        action("Delete", () => deleteRepository(name), { subject: name, needsAdmin: true, style: "danger" }),
      ],
    },
  ],
});

/** @type {Table<Fill>} */
const restoresTable = new Table({
  noun: "restores in progress",
  key: ({ volume }) => volume,
  columns: [
    { title: "Volume", cell: ({ volume }) => volumeAnchor(volume) },
    { title: "From", kind: "text", cell: ({ source }) => source },
    { title: "State", kind: "text", cell: restoreState },
    { title: "Filled", kind: "text", cell: ({ percent }) => html`${percent}%${bar(percent, 100)}` },
  ],
});

/** @type {Page} */
export function backupsPage({ poller }) {
  /** @type {Resource<BackupPolicy[]>} */
  const policies = poller.poll("/v1/backup-policies");
  /** @type {Resource<BackupRepository[]>} */
  const repositories = poller.poll("/v1/backup-repositories");
  /** @type {Resource<Fill[]>} */
  const restores = poller.poll("/v1/restores");
  return () => {
    const disabledReason = repositories.data?.length ? undefined : "Add a repository first";
    return [
      pageHeading("Backups", action("Create policy", editPolicy, { style: "primary", disabledReason })),
      card("Policies", policiesTable.renderLoaded(policies)),
      card(
        "Repositories",
        repositoriesTable.renderLoaded(repositories),
        action("Add repository", addRepository, { needsAdmin: true }),
      ),
      card("Restores", restoresTable.renderLoaded(restores)),
    ];
  };
}

/** @param {Fill} restore */
function restoreState({ volume }) {
  const stall = stallOf(volume);
  return stall ? [stateBadge("STALLED"), remark(stall.message)] : badge("Filling", "info");
}

/** @param {BackupPolicy} policy */
function policyState(policy) {
  const { error, task, isRequested, isVerifying, last, damaged, lostVolumes } = policy;
  if (error) {
    return [badge("Failing", "critical"), remark(error)];
  }
  if (task) {
    const activity = { BACKUP: "Backing up", PRUNE: "Pruning", VERIFY: "Verifying" }[task.kind];
    return html`${badge(activity, "info")}<small>${bytesProgress(task)}</small>`;
  }
  if (damaged.length > 0) {
    return badge(count(damaged.length, "damaged backup"), "critical");
  }
  if (lostVolumes) {
    return [badge("Volumes lost", "warning"), remark(`Not backed up: ${lostVolumes.join(", ")}`)];
  }
  if (volumesOf(policy).length === 0) {
    return badge("Selects no volume", "warning");
  }
  if (isRequested || isVerifying) {
    return badge("Waiting", "info");
  }
  return last ? badge("Backed up", "good") : badge("No backup yet", "warning");
}
