// An OpenID Connect provider that asks only for a name. For some names it corrupts the ID token.
//
//   node provider.js ISSUER CONSOLE_URL

import { generateKeyPairSync, sign } from "node:crypto";
import Provider from "oidc-provider";

const [issuer, redirectUri] = process.argv.slice(2);
const newKey = () => generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey;
const key = newKey();
const GROUPS = { bob: ["web-team"], mallory: ["guests"] };

const encode = (part) => Buffer.from(JSON.stringify(part)).toString("base64url");

function signed(claims, signingKey = key) {
  const text = `${encode({ alg: "RS256", kid: "1" })}.${encode(claims)}`;
  return `${text}.${sign("sha256", Buffer.from(text), signingKey).toString("base64url")}`;
}

const FORGERIES = {
  resigned: (claims) => signed(claims), // valid, which shows that the others fail for their own reason
  expired: (claims) => signed({ ...claims, iat: claims.iat - 7200, exp: claims.iat - 3600 }),
  "foreign-key": (claims) => signed(claims, newKey()),
  "foreign-issuer": (claims) => signed({ ...claims, iss: "https://other.example" }),
  "foreign-audience": (claims) => signed({ ...claims, aud: "other" }),
  replayed: (claims) => signed({ ...claims, nonce: "other" }),
  unsigned: (claims) => `${encode({ alg: "none" })}.${encode(claims)}.`,
};

const provider = new Provider(issuer, {
  clients: [
    {
      client_id: "ashlar",
      token_endpoint_auth_method: "none",
      grant_types: ["authorization_code", "urn:ietf:params:oauth:grant-type:device_code"],
      redirect_uris: [redirectUri],
    },
  ],
  jwks: { keys: [{ ...key.export({ format: "jwk" }), kid: "1" }] },
  claims: { profile: ["preferred_username"], groups: ["groups"] },
  conformIdTokenClaims: false,
  features: { devInteractions: { enabled: false }, deviceFlow: { enabled: true } },
  findAccount: (_, name) => ({
    accountId: name,
    claims: () => ({ sub: name, preferred_username: name, groups: GROUPS[name] ?? ["staff", "storage"] }),
  }),
});

async function interact(context) {
  const { name } = context.query;
  if (!name) {
    context.type = "html";
    context.body = `<form><label for="name">Name</label><input id="name" name="name"><button>Sign in</button></form>`;
    return;
  }
  const { params } = await provider.interactionDetails(context.req, context.res);
  const grant = new provider.Grant({ accountId: name, clientId: "ashlar" });
  grant.addOIDCScope(params.scope);
  const result = { login: { accountId: name }, consent: { grantId: await grant.save() } };
  context.redirect(await provider.interactionResult(context.req, context.res, result));
}

provider.use(async (context, next) => {
  if (context.path.startsWith("/interaction/")) {
    await interact(context);
    return;
  }
  // Each sign-in asks for a name.
  context.req.headers.cookie = context.req.headers.cookie?.replace(/_session[^;]*;? ?/g, (cookie) =>
    context.path === "/auth" || (context.path === "/device" && context.method === "GET") ? "" : cookie,
  );
  await next();
  const token = context.body?.id_token;
  if (token) {
    const claims = JSON.parse(Buffer.from(token.split(".")[1], "base64url"));
    context.body.id_token = FORGERIES[claims.sub]?.(claims) ?? token;
  }
});

const { hostname, port } = new URL(issuer);
provider.listen(Number(port), hostname, () => process.stdout.write("ready\n"));
