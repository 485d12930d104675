// API tokens and projects.

/** @import { Project, Quotas, Token } from "contract" */
/** @import { Resource } from "../core/polling.js" */
/** @import { Page } from "../core/router.js" */
import { createProject, deleteProject, editQuotas } from "../actions/projects.js";
import { createToken, revokeToken } from "../actions/tokens.js";
import { Table } from "../components/table.js";
import { action, bar, card, pageHeading, placeholder } from "../components/widgets.js";
import { bytes, number, time } from "../core/format.js";
import { html } from "../core/libraries.js";

/** @type {Table<Token>} */
const tokensTable = new Table({
  noun: "tokens",
  key: ({ name }) => name,
  searchText: ({ name, role }) => `${name} ${role}`,
  columns: [
    { title: "Token", kind: "text", cell: ({ name }) => html`<strong>${name}</strong>`, sortKey: ({ name }) => name },
    { title: "Role", cell: ({ role }) => role, sortKey: ({ role }) => role },
    { title: "Project", cell: ({ project }) => project ?? "All" },
    {
      title: "Created",
      kind: "time",
      cell: ({ created, createdBy }) => html`${time(created)}<small>${createdBy}</small>`,
    },
    { title: "Expires", kind: "time", cell: ({ expires }) => (expires ? time(expires) : "Never") },
    {
      title: "Actions",
      kind: "buttons",
      cell: ({ name }) => action("Revoke", () => revokeToken(name), { subject: name, style: "danger" }),
    },
  ],
});

/** @type {Table<Project>} */
const projectsTable = new Table({
  noun: "projects",
  empty: "No projects. A project gives one tenant its own volumes and hosts, with quotas.",
  key: ({ name }) => name,
  columns: [
    { title: "Project", cell: ({ name }) => html`<strong>${name}</strong>` },
    { title: "Capacity", cell: (project) => usage(project, "bytes") },
    { title: "Volumes", cell: (project) => usage(project, "volumes") },
    { title: "Snapshots", cell: (project) => usage(project, "snapshots") },
    { title: "Snapshot capacity", cell: (project) => usage(project, "snapshotBytes") },
    { title: "Hosts", cell: (project) => usage(project, "hosts") },
    {
      title: "Actions",
      kind: "buttons",
      cell: (project) => [
        action("Quotas", () => editQuotas(project.name), { subject: project.name, needsAdmin: true }),
        action("Delete", () => deleteProject(project.name), {
          subject: project.name,
          needsAdmin: true,
          style: "danger",
        }),
      ],
    },
  ],
});

/** @type {Page} */
export function accessPage({ poller, session: { identity } }) {
  /** @type {Resource<Project[]>} */
  const projects = poller.poll("/v1/projects");
  /** @type {Resource<Token[]> | undefined} */
  const tokens = identity.token && identity.role === "admin" ? poller.poll("/v1/tokens") : undefined;
  return () => [
    pageHeading("Tokens and projects"),
    tokens
      ? card("Tokens", tokensTable.renderLoaded(tokens), action("Create token", createToken))
      : card(
          "Tokens",
          placeholder(
            identity.token ? "Only an admin sees the tokens." : "This cluster requires no login, so it has no tokens.",
          ),
        ),
    card(
      "Projects",
      projectsTable.renderLoaded(projects),
      action("Create project", createProject, { needsAdmin: true }),
    ),
  ];
}

/**
 * @param {Project} project
 * @param {Exclude<keyof Quotas, "lockSeconds">} kind
 */
function usage({ used, quotas }, kind) {
  const text = kind === "bytes" || kind === "snapshotBytes" ? bytes : number;
  const quota = quotas[kind];
  const amount = used[kind] ?? 0;
  return quota == null ? text(amount) : html`${text(amount)} of ${text(quota)}${bar(amount, quota)}`;
}
