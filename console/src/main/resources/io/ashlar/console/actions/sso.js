// Forms for single sign-on.

/** @import { SsoGrant, SsoOffer, SsoSettings } from "contract" */
import { authoritiesField, linesField, sideBySide, textField } from "../components/fields.js";
import { openConfirmation, openForm } from "../components/form.js";
import { ApiError, request } from "../core/api.js";
import { duration } from "../core/format.js";
import { staleError } from "../core/objects.js";
import { parseSeconds } from "../core/parse.js";

const SETTINGS = "/v1/sso/settings";

/**
 * @param {string} line
 * @returns {SsoGrant}
 */
function parseGrant(line) {
  const [, group, role, project] = /^(.+?)\s*=\s*(\w+)(?::(\S+))?$/.exec(line) ?? [];
  if (!group) {
    throw new ApiError("invalid", `'${line}' is not a grant`, "write it like storage=admin or dev=operator:acme");
  }
  return { group, role, project };
}

/** @returns {Promise<SsoSettings>} empty while it is off */
async function loadSettings() {
  /** @type {SsoOffer} */
  const { isOn } = await request("GET", "/v1/sso");
  return isOn ? request("GET", SETTINGS) : {};
}

/** @param {SsoSettings} shown */
async function requireUnchanged(shown) {
  if (JSON.stringify(await loadSettings()) !== JSON.stringify(shown)) {
    throw staleError("single sign-on", "changed or turned off");
  }
}

export async function editSso() {
  const settings = await loadSettings();
  const grants = (settings.grants ?? []).map(({ group, role, project }) =>
    project ? `${group}=${role}:${project}` : `${group}=${role}`,
  );
  openForm({
    title: "Set the OpenID Connect provider",
    content: [
      textField("Issuer", "issuer", { value: settings.issuer, hint: "The provider's URL." }),
      sideBySide(
        textField("Client id", "clientId", { value: settings.clientId }),
        textField("Client secret", "clientSecret", {
          isOptional: true,
          isSecret: true,
          hint: settings.hasClientSecret ? "Empty keeps this client's secret." : "Empty for a public client.",
        }),
      ),
      linesField("Grants", "grants", {
        value: grants.join("\n"),
        hint: "One per line: GROUP=ROLE, or GROUP=ROLE:PROJECT.",
      }),
      sideBySide(
        textField("Groups claim", "claim", { value: settings.groupsClaim ?? "groups" }),
        textField("Session length", "session", { value: duration(settings.sessionSeconds ?? 43_200) }),
      ),
      textField("Scopes", "scopes", {
        value: settings.scopes?.join(" "),
        isOptional: true,
        hint: "Besides openid, separated by spaces. Empty for the usual ones.",
      }),
      authoritiesField(settings.caCertificates),
    ],
    submit: "Save",
    check: () => requireUnchanged(settings),
    change: (values) => ({
      method: "PUT",
      url: SETTINGS,
      body: /** @satisfies {SsoSettings} */ ({
        issuer: values.issuer,
        clientId: values.clientId,
        grants: values.grants.split(/\s*\n\s*/).map(parseGrant),
        groupsClaim: values.claim,
        sessionSeconds: parseSeconds(values.session),
        caCertificates: values.authorities || undefined,
        scopes: values.scopes ? values.scopes.split(/\s+/) : undefined,
        clientSecret: values.clientSecret || undefined,
        hasClientSecret: (settings.hasClientSecret && values.clientId === settings.clientId) || undefined,
      }),
    }),
    confirmation: () => "Saved the provider.",
  });
}

export async function turnSsoOff() {
  const settings = await loadSettings();
  openConfirmation({
    verb: "Turn off",
    subject: "single sign-on",
    effect: "Nobody can sign in through the provider. Sessions last until they expire or are revoked.",
    check: () => requireUnchanged(settings),
    change: { method: "DELETE", url: SETTINGS },
    done: "Turned off",
  });
}
