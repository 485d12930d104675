// Forms for the secrets with which a host authenticates.

/** @import { Host, HostChap, HostDhchap } from "contract" */
import { checkboxField, textField } from "../components/fields.js";
import { openForm } from "../components/form.js";
import { forceQuery, path } from "../core/api.js";
import { html, nothing } from "../core/libraries.js";
import { unchangedFromNow } from "../core/objects.js";

/**
 * @typedef {object} SecretKind
 * @property {"chap" | "dhchap" | "tls"} id its field of a host, and its route
 * @property {string} title
 * @property {string} protocol
 * @property {string} hint
 * @property {keyof HostChap | keyof HostDhchap} [mutualField]
 */

/** @type {SecretKind[]} */
export const SECRET_KINDS = [
  {
    id: "chap",
    title: "CHAP",
    protocol: "iSCSI",
    hint: "12 to 128 characters; Windows accepts at most 16. The user name is the host's name.",
    mutualField: "mutualSecret",
  },
  {
    id: "dhchap",
    title: "DH-HMAC-CHAP",
    protocol: "NVMe",
    hint: "The line that 'nvme gen-dhchap-key' prints.",
    mutualField: "controllerSecret",
  },
  { id: "tls", title: "TLS", protocol: "NVMe", hint: "The line that 'nvme gen-tls-key' prints." },
];

/**
 * @param {Host} host
 * @param {SecretKind} kind
 */
export function hasSecret(host, { id }) {
  return Boolean(host[id]) && host[id] !== "NONE";
}

function forceField() {
  return checkboxField("Force, even if that locks the host out of iSCSI or NVMe", "force");
}

/**
 * @param {string} host
 * @param {SecretKind} kind
 */
export async function setSecret(host, { id, title, hint, mutualField }) {
  openForm({
    title: `${title} for ${host}`,
    content: [
      html`<p>It applies from the next login, and is never shown again. A host with any secret needs one for each protocol that it uses.</p>`,
      textField("Secret", "secret", { isSecret: true, hint }),
      mutualField
        ? textField("Mutual secret", "mutual", {
            isSecret: true,
            isOptional: true,
            hint: "Optional. The cluster authenticates to the host with it.",
          })
        : nothing,
      forceField(),
    ],
    submit: "Save",
    check: await unchangedFromNow("hosts", host),
    change: ({ secret, mutual, force }) => ({
      method: "PUT",
      url: path`/v1/hosts/${host}/${id}` + forceQuery(force),
      body: { secret, ...(mutualField && mutual && { [mutualField]: mutual }) },
    }),
    confirmation: () => `Saved the ${title} secret of ${host}.`,
  });
}

/**
 * @param {string} host
 * @param {SecretKind} kind
 */
export async function removeSecret(host, { id, title }) {
  openForm({
    title: `Remove ${title} from ${host}`,
    content: [html`<p>Without any secret, anyone who presents the host's name is accepted.</p>`, forceField()],
    submit: "Remove",
    isDestructive: true,
    check: await unchangedFromNow("hosts", host),
    change: ({ force }) => ({ method: "DELETE", url: path`/v1/hosts/${host}/${id}` + forceQuery(force) }),
    confirmation: () => `Removed the ${title} secret of ${host}.`,
  });
}
