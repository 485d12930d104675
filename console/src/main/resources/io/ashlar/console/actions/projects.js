// Forms that change projects.

/** @import { CreateProject, Quotas } from "contract" */
/** @import { Values } from "../components/form.js" */
import { sideBySide, textField } from "../components/fields.js";
import { openConfirmation, openForm } from "../components/form.js";
import { path } from "../core/api.js";
import { duration, exactBytes } from "../core/format.js";
import { html } from "../core/libraries.js";
import { load, requireUnused, unchanged, unchangedFromNow } from "../core/objects.js";
import { parseBytes, parseCount, parseSeconds } from "../core/parse.js";

/** @param {Quotas} quotas */
function quotaFields(quotas) {
  const isOptional = true;
  return [
    html`<p>An empty quota is unlimited.</p>`,
    textField("Capacity", "capacity", {
      value: quotas.bytes == null ? "" : exactBytes(quotas.bytes),
      isOptional,
      hint: "The sum of the volumes' sizes, such as 10 TiB.",
    }),
    sideBySide(
      textField("Volumes", "volumes", { value: quotas.volumes, isOptional }),
      textField("Snapshots", "snapshots", { value: quotas.snapshots, isOptional }),
      textField("Hosts", "hosts", { value: quotas.hosts, isOptional }),
    ),
    textField("Snapshot capacity", "snapshotCapacity", {
      value: quotas.snapshotBytes == null ? "" : exactBytes(quotas.snapshotBytes),
      isOptional,
      hint: "Each snapshot counts with its volume's size.",
    }),
    textField("Longest lock", "longestLock", {
      value: quotas.lockSeconds == null ? "" : duration(quotas.lockSeconds),
      isOptional,
      hint: "Of a snapshot, such as 14 d.",
    }),
  ];
}

/**
 * @param {Values} values
 * @returns {Quotas}
 */
function parseQuotas({ capacity, volumes, snapshots, hosts, snapshotCapacity, longestLock }) {
  return {
    bytes: parseBytes(capacity),
    volumes: parseCount(volumes),
    snapshots: parseCount(snapshots),
    hosts: parseCount(hosts),
    snapshotBytes: parseBytes(snapshotCapacity),
    lockSeconds: parseSeconds(longestLock),
  };
}

export function createProject() {
  openForm({
    title: "Create a project",
    content: [textField("Name", "name", { hint: "Its tokens see only its own volumes and hosts." }), quotaFields({})],
    submit: "Create",
    check: ({ name }) => requireUnused("projects", name),
    change: (values) => ({
      method: "POST",
      url: "/v1/projects",
      body: /** @satisfies {CreateProject} */ ({ name: values.name, quotas: parseQuotas(values) }),
    }),
    confirmation: ({ name }) => `Created project ${name}.`,
  });
}

/** @param {string} name */
export async function editQuotas(name) {
  const project = await load("projects", name);
  openForm({
    title: `Quotas of ${name}`,
    content: quotaFields(project.quotas),
    submit: "Save",
    check: unchanged("projects", project),
    change: (values) => ({ method: "PUT", url: path`/v1/projects/${name}/quotas`, body: parseQuotas(values) }),
    confirmation: () => `Saved the quotas of ${name}.`,
  });
}

/** @param {string} name */
export async function deleteProject(name) {
  openConfirmation({
    verb: "Delete",
    subject: `project ${name}`,
    effect: "Nothing may be left in it, including its tokens and its trash.",
    check: await unchangedFromNow("projects", name),
    change: { method: "DELETE", url: path`/v1/projects/${name}` },
    done: "Deleted",
  });
}
