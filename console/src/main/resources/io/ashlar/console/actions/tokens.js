// Forms that create and revoke API tokens.

/** @import { CreateToken } from "contract" */
import { checkboxField, selectField, textField } from "../components/fields.js";
import { openForm } from "../components/form.js";
import { path } from "../core/api.js";
import { html, nothing } from "../core/libraries.js";
import { list, unchangedFromNow } from "../core/objects.js";
import { parseSeconds } from "../core/parse.js";
import { login } from "../core/session.js";

export async function createToken() {
  const projects = await list("projects");
  openForm({
    title: "Create a token",
    content: [
      textField("Name", "name", { hint: "The audit log shows it for each change." }),
      selectField("Role", "role", [{ value: "viewer" }, { value: "operator" }, { value: "admin" }]),
      selectField("Project", "project", [
        { value: "", text: "The whole cluster" },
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
        project: project || undefined,
        lifetimeSeconds: parseSeconds(lifetime),
      }),
    }),
    confirmation: ({ name }) => `Created token ${name}`,
    secretUse: "Copy the token, and keep it secret.",
  });
}

/** @param {string} name */
export async function revokeToken(name) {
  const all = await list("tokens");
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
    check: await unchangedFromNow("tokens", name),
    change: ({ keep }) => ({ method: "DELETE", url: path`/v1/tokens/${name}` + (keep ? "?keepCreated=true" : "") }),
    confirmation: () => `Revoked token ${name}.`,
  });
}
