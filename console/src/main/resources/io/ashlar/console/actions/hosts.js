// Forms that add, fence and delete hosts, and change their NQNs.

/** @import { CreateHost } from "contract" */
import { linesField, textField } from "../components/fields.js";
import { openConfirmation, openForm } from "../components/form.js";
import { path } from "../core/api.js";

/** @param {string} [name] of a host that is connected already */
export function createHost(name) {
  openForm({
    title: "Add a host",
    content: linesField("IQN or NQN", "name", {
      value: name,
      hint: "On Linux, paste the contents of /etc/iscsi/initiatorname.iscsi or /etc/nvme/hostnqn.",
    }),
    submit: "Add",
    change: ({ name }) => ({ method: "POST", url: "/v1/hosts", body: /** @satisfies {CreateHost} */ ({ name }) }),
    confirmation: () => "Added the host.",
  });
}

/** @param {string} name */
export function deleteHost(name) {
  openConfirmation({
    verb: "Delete",
    subject: `host ${name}`,
    effect: "Its secrets are deleted too. Unmap its volumes first.",
    change: { method: "DELETE", url: path`/v1/hosts/${name}` },
    done: "Deleted",
    next: "#/hosts",
  });
}

/** @param {string} name */
export function fenceHost(name) {
  openConfirmation({
    verb: "Fence",
    subject: `host ${name}`,
    effect: "It loses access to all volumes at once, and keeps its mappings.",
    change: { method: "PUT", url: path`/v1/hosts/${name}/fence` },
    done: "Fenced",
    isDestructive: true,
  });
}

/** @param {string} name */
export function unfenceHost(name) {
  openConfirmation({
    verb: "Unfence",
    subject: `host ${name}`,
    effect: "Restart the host first: it may still hold writes from before the fence.",
    change: { method: "DELETE", url: path`/v1/hosts/${name}/fence` },
    done: "Unfenced",
  });
}

/** @param {string} host */
export function addNqn(host) {
  openForm({
    title: `Add an NQN to ${host}`,
    content: textField("NQN", "nqn", { hint: "From /etc/nvme/hostnqn. The host then sees its volumes over NVMe too." }),
    submit: "Add",
    change: ({ nqn }) => ({ method: "PUT", url: path`/v1/hosts/${host}/nqns/${nqn}` }),
    confirmation: ({ nqn }) => `Added ${nqn}.`,
  });
}

/**
 * @param {string} host
 * @param {string} nqn
 */
export function removeNqn(host, nqn) {
  openConfirmation({
    verb: "Remove",
    subject: nqn,
    effect: "Its NVMe connections are closed at once.",
    change: { method: "DELETE", url: path`/v1/hosts/${host}/nqns/${nqn}` },
    done: "Removed",
  });
}
