// The backups in one repository, newest first.

/** @import { BackupSeries, VolumeBackup } from "contract" */
/** @import { Resource } from "../core/polling.js" */
/** @import { Page } from "../core/router.js" */
import { deleteBackup, restoreBackup } from "../actions/repositories.js";
import { Table } from "../components/table.js";
import { action, badge, chips, loaded, pageHeading } from "../components/widgets.js";
import { path, request } from "../core/api.js";
import { bytes, time } from "../core/format.js";
import { html, nothing } from "../core/libraries.js";

/** @type {Page} */
export function repositoryPage({ poller, name }) {
  /** @type {Resource<BackupSeries[]>} listed once, because the node reads the repository for it */
  const series = poller.once((signal) => request("GET", path`/v1/backup-repositories/${name}/series`, { signal }));
  /** @type {Table<VolumeBackup>} */
  const table = new Table({
    noun: "backups",
    key: ({ id }) => id,
    searchText: (backup) => [backup.id, backup.policy, time(backup.time), ...Object.keys(backup.volumes)].join(" "),
    columns: [
      { title: "Taken", kind: "time", cell: (backup) => time(backup.time), sortKey: (backup) => backup.time },
      { title: "Policy", cell: ({ policy }) => policy, sortKey: ({ policy }) => policy },
      {
        title: "Backup",
        cell: ({ id, isDamaged }) => html`<code>${id}</code> ${isDamaged ? badge("Damaged", "critical") : nothing}`,
      },
      {
        title: "Volumes",
        kind: "text",
        cell: ({ volumes }) => chips(Object.entries(volumes).map(([volume, size]) => `${volume} (${bytes(size)})`)),
      },
      {
        title: "Actions",
        kind: "buttons",
        cell: (backup) => [
          action("Restore", () => restoreBackup(name, backup), { subject: backup.id }),
          action("Delete", () => deleteBackup(name, backup), { subject: backup.id, needsAdmin: true, style: "danger" }),
        ],
      },
    ],
  });
  return () =>
    html`${pageHeading(html`<a href="#/backups">Backups</a> / ${name}`)}
      <div class="card">${loaded(series, (all) => [all.map(problemNotice), table.render(newestFirst(all))])}</div>`;
}

/** @param {BackupSeries} series */
function problemNotice({ id, problem }) {
  return problem ? html`<p class="notice critical">Series ${id.slice(0, 8)}: ${problem}</p>` : nothing;
}

/** @param {BackupSeries[]} all */
function newestFirst(all) {
  return all
    .flatMap(({ backups }) => backups)
    .toSorted((a, b) => a.time.localeCompare(b.time))
    .toReversed();
}
