// Forms that create and revoke API tokens.

/** @import { CreateToken, Project, Token } from "contract" */
import { checkboxField, selectField, textField } from "../components/fields.js";
import { openForm } from "../components/form.js";
import { path, request } from "../core/api.js";
import { html, nothing } from "../core/libraries.js";
import { parseSeconds } from "../core/parse.js";
import { login } from "../core/session.js";

/** Not a valid name of a project. */
const NO_PROJECT = "*";

export async function createToken() {
  /** @type {Project[]} */
  const projects = await request("GET", "/v1/projects");
  openForm({
    title: "Create a token",
    content: [
      textField("Name", "name", { hint: "The audit log shows it for each change." }),
      selectField("Role", "role", [{ value: "viewer" }, { value: "operator" }, { value: "admin" }]),
      selectField("Project", "project", [
        { value: NO_PROJECT, text: "The whole cluster" },
        ...projects.map(({ name }) => ({ value: name })),
      ]),
      textField("Expires after", "lifetime", { value: "90 d", isOptional: true, hint: "Empty for never." }),
    ],
    submit: "Create",
    change: ({ name, role, project, lifetime }) => ({
      method: "POST",
      url: "/v1/tokens",
      body: /** @satisfies {CreateToken} */ ({
        name,
        role,
        project: project === NO_PROJECT ? undefined : project,
        lifetimeSeconds: parseSeconds(lifetime),
      }),
    }),
    confirmation: ({ name }) => `Created token ${name}`,
    secretUse: "Copy the token, and keep it secret.",
  });
}

/** @param {string} name */
export async function revokeToken(name) {
  /** @type {Token[]} */
  const all = await request("GET", "/v1/tokens");
  const revoked = new Set([name]);
  for (const creator of revoked) {
    for (const created of all.filter(({ createdBy }) => createdBy === creator)) {
      revoked.add(created.name);
    }
  }
  const others = [...revoked].slice(1);
  openForm({
    title: `Revoke token ${name}`,
    content: [
      html`<p>Its requests fail from now on.</p>`,
      others.length > 0
        ? [
            html`<p>The tokens created with it are revoked too: ${others.join(", ")}.</p>`,
            checkboxField("Keep those tokens", "keep"),
          ]
        : nothing,
      revoked.has(login.session?.identity.token ?? "")
        ? html`<p class="notice warning">This includes the token that you are logged in with.</p>`
        : nothing,
    ],
    submit: "Revoke",
    isDestructive: true,
    change: ({ keep }) => ({ method: "DELETE", url: path`/v1/tokens/${name}` + (keep ? "?keepCreated=true" : "") }),
    confirmation: () => `Revoked token ${name}.`,
  });
}
