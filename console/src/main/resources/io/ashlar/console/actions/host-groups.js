// Forms that change host groups.

/** @import { CreateHostGroup } from "contract" */
import { namesField, textField } from "../components/fields.js";
import { openConfirmation, openForm } from "../components/form.js";
import { path } from "../core/api.js";
import { html } from "../core/libraries.js";
import { list, load, requireUnused, unchanged, unchangedFromNow } from "../core/objects.js";

export function createHostGroup() {
  openForm({
    title: "Create a host group",
    content: textField("Name", "name", { hint: "Its hosts see its volumes under the same LUNs." }),
    submit: "Create",
    check: ({ name }) => requireUnused("host-groups", name),
    change: ({ name }) => ({
      method: "POST",
      url: "/v1/host-groups",
      body: /** @satisfies {CreateHostGroup} */ ({ name }),
    }),
    confirmation: ({ name }) => `Created host group ${name}.`,
  });
}

/** @param {string} name */
export async function addMember(name) {
  const [group, all] = await Promise.all([load("host-groups", name), list("hosts")]);
  const { hosts } = group;
  openForm({
    title: `Add a host to ${name}`,
    content: namesField(
      "Host",
      "host",
      all.filter((host) => !hosts.includes(host.name)),
    ),
    submit: "Add",
    check: async ({ host }) => {
      await unchanged("host-groups", group)();
      await unchanged("hosts", ...all.filter((each) => each.name === host))();
    },
    change: ({ host }) => ({ method: "PUT", url: path`/v1/host-groups/${name}/hosts/${host}` }),
    confirmation: ({ host }) => `Added ${host} to ${name}.`,
  });
}

/** @param {string} name */
export async function removeMember(name) {
  const group = await load("host-groups", name);
  const { hosts } = group;
  openForm({
    title: `Remove a host from ${name}`,
    content: [
      namesField(
        "Host",
        "host",
        hosts.map((host) => ({ name: host })),
      ),
      html`<p>It loses access to the group's volumes at once. Unmount them there first.</p>`,
    ],
    submit: "Remove",
    isDestructive: true,
    check: unchanged("host-groups", group),
    change: ({ host }) => ({ method: "DELETE", url: path`/v1/host-groups/${name}/hosts/${host}` }),
    confirmation: ({ host }) => `Removed ${host} from ${name}.`,
  });
}

/** @param {string} name */
export async function deleteHostGroup(name) {
  openConfirmation({
    verb: "Delete",
    subject: `host group ${name}`,
    effect: "Its hosts are kept. Unmap its volumes first.",
    check: await unchangedFromNow("host-groups", name),
    change: { method: "DELETE", url: path`/v1/host-groups/${name}` },
    done: "Deleted",
  });
}
