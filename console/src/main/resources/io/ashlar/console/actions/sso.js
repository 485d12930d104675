// Forms for single sign-on.

/** @import { SsoGrant, SsoSettings } from "contract" */
import { authoritiesField, linesField, sideBySide, textField } from "../components/fields.js";
import { openConfirmation, openForm } from "../components/form.js";
import { ApiError, request } from "../core/api.js";
import { duration } from "../core/format.js";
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

/** @param {boolean} isOn */
export async function editSso(isOn) {
  /** @type {SsoSettings} */
  const settings = isOn ? await request("GET", SETTINGS) : {};
  const grants = (settings.grants ?? []).map(({ group, role, project }) =>
    project ? `${group}=${role}:${project}` : `${group}=${role}`,
  );
  openForm({
    title: "Set the OpenID Connect provider",
    content: [
      textField("Issuer", "issuer", { value: settings.issuer, hint: "The provider's URL." }),
      textField("Client id", "clientId", { value: settings.clientId, hint: "Of a public client." }),
      linesField("Grants", "grants", {
        value: grants.join("\n"),
        hint: "One per line: GROUP=ROLE, or GROUP=ROLE:PROJECT.",
      }),
      sideBySide(
        textField("Groups claim", "claim", { value: settings.groupsClaim ?? "groups" }),
        textField("Session length", "session", { value: duration(settings.sessionSeconds ?? 43_200) }),
      ),
      authoritiesField(settings.caCertificates),
    ],
    submit: "Save",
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
      }),
    }),
    confirmation: () => "Saved the provider.",
  });
}

export function turnSsoOff() {
  openConfirmation({
    verb: "Turn off",
    subject: "single sign-on",
    effect: "Nobody can sign in through the provider. Sessions last until they expire or are revoked.",
    change: { method: "DELETE", url: SETTINGS },
    done: "Turned off",
  });
}
