// Forms for backup repositories, and for restores from them.

/** @import { RepositoryCheck, RestoreBackup, SetBackupRepository, VolumeBackup } from "contract" */
import { openMessage } from "../components/dialog.js";
import { checkboxField, checklistField, linesField, namesField, sideBySide, textField } from "../components/fields.js";
import { openConfirmation, openForm } from "../components/form.js";
import { showToast } from "../components/toast.js";
import { ApiError, forceQuery, path, request } from "../core/api.js";
import { count, sentence, time } from "../core/format.js";
import { html, nothing } from "../core/libraries.js";
import { list, requireUnused, unchangedFromNow } from "../core/objects.js";
import { parseList, parseSeconds, parseVolumes } from "../core/parse.js";

const KEY_BYTES = 32;

/** Puts a new key into the form, and downloads it as the key file that the command line reads. */
function generateKey() {
  const digits = [...crypto.getRandomValues(new Uint8Array(KEY_BYTES))].map((byte) =>
    byte.toString(16).padStart(2, "0"),
  );
  const field = /** @type {HTMLTextAreaElement} */ (document.getElementById("field-key"));
  // A second click downloads the same key, so that the user cannot keep the wrong file.
  field.value = field.value.trim() || `ashlar-backup-key-1:${digits.join("")}`;
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob([`${field.value}\n`], { type: "application/octet-stream" }));
  link.download = "ashlar-backup.key";
  link.click();
  URL.revokeObjectURL(link.href);
}

export function addRepository() {
  const isOptional = true;
  openForm({
    title: "Add a backup repository",
    content: [
      textField("Name", "name"),
      textField("Location", "url", { hint: "s3://BUCKET/PREFIX, or a directory that every node has mounted." }),
      sideBySide(
        textField("S3 endpoint", "endpoint", { isOptional, hint: "A URL; empty for AWS." }),
        textField("Region", "region", { isOptional }),
      ),
      sideBySide(
        textField("Access key ID", "accessKeyId", { isOptional }),
        textField("Secret access key", "secretAccessKey", { isOptional, isSecret: true }),
      ),
      textField("Session token", "token", { isOptional, isSecret: true, hint: "Only for temporary credentials." }),
      checkboxField("Use each node's own credentials, such as an instance role", "credentialChain"),
      checkboxField("Address the bucket as a virtual host of the endpoint", "virtualHost"),
      textField("Object Lock", "objectLock", {
        isOptional,
        hint: "Such as 30 d: how long backups stay immutable. The bucket must support it.",
      }),
      linesField("CA certificate", "ca", {
        isOptional,
        hint: "In PEM format; only for an S3 server with a private CA.",
      }),
      linesField("Encryption key", "key", {
        hint: "For existing backups, paste their key file. Without it, they cannot be restored once the cluster is lost.",
      }),
      html`<button type="button" @click=${generateKey}>Generate and download a key</button>`,
      checkboxField("I have a copy of the key outside this cluster", "hasCopy", { isRequired: true }),
    ],
    submit: "Add",
    check: ({ name }) => requireUnused("backup-repositories", name),
    change: ({ name, url, endpoint, region, accessKeyId, secretAccessKey, token, ca, key, ...options }) => ({
      method: "PUT",
      url: path`/v1/backup-repositories/${name}`,
      body: /** @satisfies {SetBackupRepository} */ ({
        url,
        endpoint: endpoint || undefined,
        region: region || undefined,
        accessKeyId: accessKeyId || undefined,
        secretAccessKey: secretAccessKey || undefined,
        secretSessionToken: token || undefined,
        credentialChain: Boolean(options.credentialChain),
        virtualHost: Boolean(options.virtualHost),
        objectLockSeconds: options.objectLock ? parseSeconds(options.objectLock) : undefined,
        keySecret: key,
        caCertificates: ca || undefined,
      }),
    }),
    confirmation: ({ name }) => `Added repository ${name}. Check that every node reaches it.`,
  });
}

/** @param {string} name */
export async function checkRepository(name) {
  showToast(`Checking repository ${name} from every node…`, "info");
  /** @type {RepositoryCheck[]} */
  const checks = await request("GET", path`/v1/backup-repositories/${name}/check`);
  openMessage(
    `Repository ${name}`,
    checks.map(
      ({ node, problem, mayDelete }) =>
        html`<p class="notice ${problem ? "critical" : "good"}">
          Node ${node}: ${problem ? sentence(problem) : "can read and write"}${mayDelete === false ? ", but not delete" : ""}
        </p>`,
    ),
  );
}

/** @param {string} name */
export async function pruneRepository(name) {
  openConfirmation({
    verb: "Prune",
    subject: `repository ${name}`,
    effect: "The backups that its policies do not retain are deleted now, and all objects that no backup needs.",
    check: await unchangedFromNow("backup-repositories", name),
    change: { method: "POST", url: path`/v1/backup-repositories/${name}/prune` },
    done: "Pruning",
    isDestructive: true,
  });
}

/**
 * @param {string} repository
 * @param {VolumeBackup} backup
 */
export async function deleteBackup(repository, { id, time: taken }) {
  openForm({
    title: `Delete backup ${id}`,
    content: [
      html`<p>The volumes can no longer be restored as they were at ${time(taken)}.</p>`,
      checkboxField("Force: no other cluster is restoring from it", "force"),
    ],
    submit: "Delete",
    isDestructive: true,
    check: await unchangedFromNow("backup-repositories", repository),
    change: ({ force }) => ({
      method: "DELETE",
      url: path`/v1/backup-repositories/${repository}/backups/${id}` + forceQuery(force),
    }),
    confirmation: () => `Deleting backup ${id}.`,
    next: () => "#/backups",
    typedName: id,
  });
}

/** @param {string} name */
export async function deleteRepository(name) {
  openConfirmation({
    verb: "Delete",
    subject: `repository ${name}`,
    effect: "Its backups are kept, but the cluster forgets its key. A restore then needs your key file.",
    check: await unchangedFromNow("backup-repositories", name),
    change: { method: "DELETE", url: path`/v1/backup-repositories/${name}` },
    done: "Deleted",
    typedName: name,
  });
}

/**
 * @param {string} repository
 * @param {VolumeBackup} backup
 */
export async function restoreBackup(repository, backup) {
  /** @type {Promise<VolumeBackup[]>} the page may be older than the last verification */
  const backups = request("GET", path`/v1/backup-repositories/${repository}/backups`);
  const [pools, current] = await Promise.all([list("pools"), backups]);
  const isDamaged = current.some(({ id, isDamaged }) => id === backup.id && isDamaged);
  const names = Object.keys(backup.volumes);
  const choices = names.map((name) => ({ value: name, text: name }));
  openForm({
    title: `Restore the backup of ${time(backup.time)}`,
    content: [
      isDamaged ? damageFields() : nothing,
      html`<p>This creates new volumes. They can be used at once, and fill in the background.</p>`,
      checklistField("Volumes", "volumes", choices, names),
      sideBySide(
        textField("New name", "name", { isOptional: true, hint: "For a single volume; it replaces the suffix." }),
        textField("Suffix", "suffix", { value: ".restored", isOptional: true, hint: "Appended to each name." }),
      ),
      namesField("Pool", "pool", pools, "default"),
    ],
    submit: "Restore",
    check: await unchangedFromNow("backup-repositories", repository),
    change: ({ volumes, name, suffix, pool }) => {
      if (name && parseVolumes(volumes).length > 1) {
        throw new ApiError("invalid", "a new name is for a single volume", 'select only one, or empty "New name"');
      }
      return {
        method: "POST",
        url: "/v1/restores",
        body: /** @satisfies {RestoreBackup} */ ({
          repository,
          backup: backup.id,
          volumes: parseVolumes(volumes),
          ...(name ? { name } : { suffix: suffix || undefined }),
          pool,
        }),
      };
    },
    confirmation: ({ volumes }) => `Restoring ${count(parseList(volumes).length, "volume")}.`,
    next: () => "#/backups",
  });
}

function damageFields() {
  return [
    html`<p class="notice critical">
      <strong>This backup is damaged.</strong> Reads of the damaged ranges will fail, and the restore stalls until a host
      overwrites or discards them. Restore another backup if you can.
    </p>`,
    checkboxField("Restore what is readable", "acceptsDamage", { isRequired: true }),
  ];
}
