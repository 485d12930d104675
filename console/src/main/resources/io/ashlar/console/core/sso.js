// Single sign-on: the code flow with PKCE. The node talks to the provider, and this tab keeps the verifier.

/** @import { CompleteSso, NewToken, SsoOffer, SsoRedirect } from "contract" */
import { ApiError, request } from "./api.js";

const ATTEMPT_KEY = "ashlar.sso";
const redirectUri = `${location.origin}/`;

export async function isOffered() {
  try {
    return /** @type {SsoOffer} */ (await request("GET", "/v1/sso", { timeoutMillis: 5000 })).isOn;
  } catch {
    return false; // A login with a token reports the problem.
  }
}

export async function goToProvider() {
  /** @type {SsoRedirect} */
  const attempt = await request("POST", "/v1/sso/redirects", { body: { redirectUri } });
  sessionStorage.setItem(ATTEMPT_KEY, JSON.stringify({ ...attempt, fragment: location.hash }));
  location.assign(attempt.url);
}

/** Returns an API token if the provider has sent the browser back. */
export async function complete() {
  const query = new URLSearchParams(location.search);
  if (!query.has("state")) {
    return undefined;
  }
  /** @type {(SsoRedirect & { fragment: string }) | null} */
  const attempt = JSON.parse(sessionStorage.getItem(ATTEMPT_KEY) ?? "null");
  sessionStorage.removeItem(ATTEMPT_KEY);
  history.replaceState(null, "", `/${attempt?.fragment ?? ""}`);
  if (attempt?.state !== query.get("state")) {
    throw new ApiError("invalid", "this sign-in did not begin in this tab", "sign in again");
  }
  const codeSecret = query.get("code");
  if (!codeSecret) {
    const reason = [query.get("error"), query.get("error_description")].filter(Boolean).join(": ");
    throw new ApiError("forbidden", `the provider has refused: ${reason}`, "sign in again");
  }
  const { nonce, verifierSecret } = attempt;
  const body = /** @satisfies {CompleteSso} */ ({ codeSecret, verifierSecret, nonce, redirectUri });
  return /** @type {NewToken} */ (await request("POST", "/v1/sso/tokens", { body })).secret;
}
