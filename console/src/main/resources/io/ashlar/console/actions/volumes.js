// Forms that create, rename, resize, delete and restore volumes.

/** @import { CreateVolume, Pool, RenameVolume, ResizeVolume, RestoreVolume, Settings, TrashedVolume, Volume } from "contract" */
import { connectedHostsNotice } from "../components/connected.js";
import { checkboxField, selectField, textField } from "../components/fields.js";
import { openConfirmation, openForm } from "../components/form.js";
import { ApiError, path, request } from "../core/api.js";
import { count, duration, exactBytes, time } from "../core/format.js";
import { html } from "../core/libraries.js";
import { unchanged, volumeId } from "../core/objects.js";
import { volumeLink } from "../core/router.js";

export const DELETION_EFFECT = "The next read or write there will fail. Detach the volume first.";

/** @param {Pool[]} pools */
export function createVolume(pools) {
  const choices = pools.map(({ name, replicas }) => ({ value: name, text: `${name} (${count(replicas, "replica")})` }));
  openForm({
    title: "Create a volume",
    content: [
      textField("Name", "name"),
      textField("Size", "size", { hint: "Such as 500 MiB, 10 GiB or 2 TiB. Only written data takes space." }),
      selectField("Pool", "pool", choices, "default"),
      checkboxField("Encrypt it; this cannot be changed later", "encrypted"),
    ],
    submit: "Create",
    change: ({ name, size, pool, encrypted }) => ({
      method: "POST",
      url: "/v1/volumes",
      body: /** @satisfies {CreateVolume} */ ({ name, size, pool, encrypted: Boolean(encrypted) }),
    }),
    confirmation: ({ name }) => `Created volume ${name}.`,
    next: ({ name }) => volumeLink(name),
  });
}

/** @param {Volume} volume */
export function renameVolume(volume) {
  openForm({
    title: `Rename ${volume.name}`,
    content: textField("New name", "name", { value: volume.name, hint: "Hosts keep their device and its WWN." }),
    submit: "Rename",
    check: unchanged("volumes", volume),
    change: ({ name }) => {
      if (name === volume.name) {
        throw new ApiError("invalid", "the volume has this name already", "enter another, or close the form");
      }
      return {
        method: "PUT",
        url: path`/v1/volumes/${volumeId(volume)}/name`,
        body: /** @satisfies {RenameVolume} */ ({ name }),
      };
    },
    confirmation: ({ name }) => `Renamed ${volume.name} to ${name}.`,
    next: ({ name }) => volumeLink(name),
  });
}

/** @param {Volume} volume */
export function resizeVolume(volume) {
  const { name, bytes } = volume;
  openForm({
    title: `Resize ${name}`,
    content: textField("New size", "size", {
      value: exactBytes(bytes),
      hint: "Hosts can keep using it while it grows. To shrink it, use 'ashlar volume resize'.",
    }),
    submit: "Resize",
    check: unchanged("volumes", volume),
    change: ({ size }) => {
      if (size === exactBytes(bytes)) {
        throw new ApiError("invalid", "the volume has this size already", "enter a larger one, or close the form");
      }
      return {
        method: "PATCH",
        url: path`/v1/volumes/${volumeId(volume)}`,
        body: /** @satisfies {ResizeVolume} */ ({ size }),
      };
    },
    confirmation: ({ size }) => `Resized ${name} to ${size}.`,
  });
}

export async function fateOfDeleted() {
  /** @type {Settings} */
  const { trashSeconds } = await request("GET", "/v1/settings");
  return trashSeconds
    ? html`<p>A deleted volume can be restored from the trash for ${duration(trashSeconds)}.</p>`
    : html`<p>The trash is disabled, so the data is lost at once.</p>`;
}

/** @param {Volume} volume */
export async function deleteVolume(volume) {
  const { name } = volume;
  const [hosts, fate] = await Promise.all([connectedHostsNotice([name], DELETION_EFFECT), fateOfDeleted()]);
  openConfirmation({
    verb: "Delete",
    subject: `volume ${name}`,
    effect: [hosts, fate],
    typedName: name,
    check: unchanged("volumes", volume),
    change: { method: "DELETE", url: path`/v1/volumes/${volumeId(volume)}` },
    done: "Deleted",
    next: "#/volumes",
  });
}

/** @param {TrashedVolume} volume */
export function restoreVolume({ id, name: formerName }) {
  openForm({
    title: `Restore ${formerName}`,
    content: textField("Name", "name", {
      value: formerName,
      hint: "It gets its mappings back where the LUNs are still free.",
    }),
    submit: "Restore",
    change: ({ name }) => ({
      method: "POST",
      url: path`/v1/trash/id:${id}/restore`,
      body: /** @satisfies {RestoreVolume} */ ({ name }),
    }),
    confirmation: ({ name }) => `Restored volume ${name}.`,
    next: ({ name }) => volumeLink(name),
  });
}

/** @param {TrashedVolume} volume */
export function purgeVolume({ id, name, deleted }) {
  openConfirmation({
    verb: "Purge",
    subject: `volume ${name}`,
    effect: `It was deleted at ${time(deleted)}. Its data will be lost. This cannot be undone.`,
    change: { method: "DELETE", url: path`/v1/trash/id:${id}` },
    done: "Purged",
    typedName: name,
  });
}
