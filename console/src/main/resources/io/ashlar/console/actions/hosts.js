// Forms that add, fence and delete hosts, and change their NQNs.

/** @import { CreateHost, Host } from "contract" */
import { linesField, textField } from "../components/fields.js";
import { openConfirmation, openForm } from "../components/form.js";
import { ApiError, path, request } from "../core/api.js";
import { list, load, unchanged, unchangedFromNow } from "../core/objects.js";

/** @param {string} [name] of a host that is connected already */
export function createHost(name) {
  openForm({
    title: "Add a host",
    content: linesField("IQN or NQN", "name", {
      value: name,
      hint: "On Linux, paste the contents of /etc/iscsi/initiatorname.iscsi or /etc/nvme/hostnqn.",
    }),
    submit: "Add",
    check: async ({ name }) => {
      /** @type {Host} the node finds the name in the pasted text */
      const host = await request("POST", "/v1/hosts?dryRun=true", { body: { name } });
      if ((await list("hosts")).some((each) => each.name === host.name)) {
        throw new ApiError(
          "exists",
          `host ${host.name} exists already`,
          "if two machines have this name, give one of them another",
        );
      }
    },
    change: ({ name }) => ({ method: "POST", url: "/v1/hosts", body: /** @satisfies {CreateHost} */ ({ name }) }),
    confirmation: () => "Added the host.",
  });
}

/** @param {string} name */
export async function deleteHost(name) {
  openConfirmation({
    verb: "Delete",
    subject: `host ${name}`,
    effect: "Its secrets are deleted too. Unmap its volumes first.",
    check: await unchangedFromNow("hosts", name),
    change: { method: "DELETE", url: path`/v1/hosts/${name}` },
    done: "Deleted",
    next: "#/hosts",
  });
}

/** @param {string} name */
export async function fenceHost(name) {
  openConfirmation({
    verb: "Fence",
    subject: `host ${name}`,
    effect: "It loses access to all volumes at once, and keeps its mappings.",
    check: await unchangedFromNow("hosts", name),
    change: { method: "PUT", url: path`/v1/hosts/${name}/fence` },
    done: "Fenced",
    isDestructive: true,
  });
}

/** @param {string} name */
export async function unfenceHost(name) {
  openConfirmation({
    verb: "Unfence",
    subject: `host ${name}`,
    effect: "Restart the host first: it may still hold writes from before the fence.",
    check: await unchangedFromNow("hosts", name),
    change: { method: "DELETE", url: path`/v1/hosts/${name}/fence` },
    done: "Unfenced",
  });
}

/** @param {string} host */
export async function addNqn(host) {
  const shown = await load("hosts", host);
  openForm({
    title: `Add an NQN to ${host}`,
    content: textField("NQN", "nqn", { hint: "From /etc/nvme/hostnqn. The host then sees its volumes over NVMe too." }),
    submit: "Add",
    check: async ({ nqn }) => {
      await unchanged("hosts", shown)();
      if (shown.nqns?.includes(nqn)) {
        throw new ApiError("exists", "the host has this NQN already", "enter another, or close the form");
      }
    },
    change: ({ nqn }) => ({ method: "PUT", url: path`/v1/hosts/${host}/nqns/${nqn}` }),
    confirmation: ({ nqn }) => `Added ${nqn}.`,
  });
}

/**
 * @param {string} host
 * @param {string} nqn
 */
export async function removeNqn(host, nqn) {
  openConfirmation({
    verb: "Remove",
    subject: nqn,
    effect: "Its NVMe connections are closed at once.",
    check: await unchangedFromNow("hosts", host),
    change: { method: "DELETE", url: path`/v1/hosts/${host}/nqns/${nqn}` },
    done: "Removed",
  });
}
