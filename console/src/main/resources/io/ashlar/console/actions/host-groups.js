// Forms that change host groups.

/** @import { CreateHostGroup, Host, HostGroup } from "contract" */
import { namesField, textField } from "../components/fields.js";
import { openConfirmation, openForm } from "../components/form.js";
import { path, request } from "../core/api.js";
import { html } from "../core/libraries.js";

export function createHostGroup() {
  openForm({
    title: "Create a host group",
    content: textField("Name", "name", { hint: "Its hosts see its volumes under the same LUNs." }),
    submit: "Create",
    change: ({ name }) => ({
      method: "POST",
      url: "/v1/host-groups",
      body: /** @satisfies {CreateHostGroup} */ ({ name }),
    }),
    confirmation: ({ name }) => `Created host group ${name}.`,
  });
}

/** @param {HostGroup} group */
export async function addMember({ name, hosts }) {
  /** @type {Host[]} */
  const all = await request("GET", "/v1/hosts");
  openForm({
    title: `Add a host to ${name}`,
    content: namesField(
      "Host",
      "host",
      all.filter((host) => !hosts.includes(host.name)),
    ),
    submit: "Add",
    change: ({ host }) => ({ method: "PUT", url: path`/v1/host-groups/${name}/hosts/${host}` }),
    confirmation: ({ host }) => `Added ${host} to ${name}.`,
  });
}

/** @param {HostGroup} group */
export function removeMember({ name, hosts }) {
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
    change: ({ host }) => ({ method: "DELETE", url: path`/v1/host-groups/${name}/hosts/${host}` }),
    confirmation: ({ host }) => `Removed ${host} from ${name}.`,
  });
}

/** @param {string} name */
export function deleteHostGroup(name) {
  openConfirmation({
    verb: "Delete",
    subject: `host group ${name}`,
    effect: "Its hosts are kept. Unmap its volumes first.",
    change: { method: "DELETE", url: path`/v1/host-groups/${name}` },
    done: "Deleted",
  });
}
