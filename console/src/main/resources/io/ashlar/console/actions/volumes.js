// Forms that create, resize and delete volumes.

/** @import { CreateVolume, Pool, ResizeVolume, Volume } from "contract" */
import { checkboxField, openForm, selectField, textField } from "../components/form.js";
import { ApiError, path } from "../core/api.js";
import { count, exactBytes } from "../core/format.js";
import { html } from "../core/libraries.js";
import { volumeLink } from "../core/router.js";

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
export function resizeVolume({ name, bytes }) {
  openForm({
    title: `Resize ${name}`,
    content: textField("New size", "size", {
      value: exactBytes(bytes),
      hint: "Hosts can keep using it while it grows. To shrink it, use 'ashlar volume resize'.",
    }),
    submit: "Resize",
    change: ({ size }) => ({
      method: "PATCH",
      url: path`/v1/volumes/${name}`,
      body: /** @satisfies {ResizeVolume} */ ({ size }),
    }),
    confirmation: ({ size }) => `Resized ${name} to ${size}.`,
  });
}

/** @param {Volume} volume */
export function deleteVolume({ name }) {
  openForm({
    title: `Delete ${name}`,
    content: html`<p>
        If the cluster has a trash, the volume can be restored from it until it expires. Otherwise its data is lost at
        once.
      </p>
      ${textField("Type the volume's name to confirm", "typed")}`,
    submit: "Delete",
    isDestructive: true,
    change: ({ typed }) => {
      if (typed !== name) {
        throw new ApiError("invalid", "that is not the volume's name", `type ${name}`);
      }
      return { method: "DELETE", url: path`/v1/volumes/${name}` };
    },
    confirmation: () => `Deleted volume ${name}.`,
    next: () => "#/volumes",
  });
}
