// Who is logged in, and what every page needs to know of the node that serves the console.

/** @import { HealthReport, Identity, Local, Node, Settings } from "contract" */
/** @import { Resource } from "./polling.js" */
import { ApiError, onUnauthenticated, request, token } from "./api.js";
import { Poller } from "./polling.js";
import { update } from "./rendering.js";
import { complete, goToProvider, isOffered } from "./sso.js";

/** A node describes itself without asking others, so one that takes this long hangs or is cut off. */
const LOCAL_TIMEOUT_MILLIS = 8000;
const SLOW_PAUSE_MILLIS = 60_000;

export class Session {
  #poller = new Poller();
  /** @type {Resource<Node[]>} only for their addresses, in case this node fails */
  nodes = this.#poller.poll("/v1/nodes", { pauseMillis: SLOW_PAUSE_MILLIS });

  /** @param {Identity} identity */
  constructor(identity) {
    this.identity = identity;
    // A project's token may see neither the node nor the health, so its requests only show that the node responds.
    /** @type {Resource<Partial<Local>>} */
    this.local = this.#poller.poll(identity.project ? "/v1/identity" : "/v1/local", {
      timeoutMillis: LOCAL_TIMEOUT_MILLIS,
    });
    /** @type {Resource<HealthReport>} */
    this.health = identity.project ? {} : this.#poller.poll("/v1/health");
    /** @type {Resource<Settings>} only for the cluster's name */
    this.settings = identity.project ? this.#poller.poll("/v1/settings", { pauseMillis: SLOW_PAUSE_MILLIS }) : {};
  }

  get clusterName() {
    return this.local.data?.clusterName ?? this.settings.data?.name;
  }

  get isReachable() {
    return this.local.error?.code !== "unreachable";
  }

  get hasQuorum() {
    return this.local.data?.inTouch !== false && this.local.error?.code !== "out_of_touch";
  }

  /** Why no change can be made now, if so. */
  get readOnlyReason() {
    if (this.identity.role === "viewer") {
      return "This token is read-only";
    }
    if (!this.isReachable) {
      return "The node does not respond";
    }
    return this.hasQuorum ? undefined : "The node has no quorum";
  }

  close() {
    this.#poller.close();
  }
}

/** @type {{ session?: Session, error?: ApiError, isPending: boolean, offersSso?: boolean }} */
export const login = { isPending: false };

/** Continues the tab's login. An open cluster serves HTTP and needs none. */
export async function resume() {
  void isOffered().then((offersSso) => {
    login.offersSso = offersSso;
    update();
  });
  try {
    const secret = await complete();
    if (secret) {
      token.set(secret);
    }
  } catch (error) {
    login.error = ApiError.of(error);
  }
  if (token.get() !== null || location.protocol === "http:") {
    await identify();
  }
}

/** @param {string} secret */
export async function logIn(secret) {
  if (/[^!-~]/.test(secret)) {
    logOut(new ApiError("invalid", "the token has a character that no token has", "paste only the token"));
    return;
  }
  token.set(secret);
  await identify();
}

export function signIn() {
  goToProvider().catch((error) => logOut(ApiError.of(error)));
}

/** @param {ApiError} [error] the reason, unless the user chose to */
export function logOut(error) {
  token.clear();
  login.session?.close();
  login.session = undefined;
  login.error = error;
  update();
}

async function identify() {
  login.isPending = true;
  login.error = undefined;
  update();
  try {
    login.session = new Session(await request("GET", "/v1/identity"));
  } catch (error) {
    login.error ??= ApiError.of(error);
  }
  login.isPending = false;
  update();
}

// The API's own remedy is meant for the command line.
onUnauthenticated(({ code, message }) => logOut(new ApiError(code, message, "log in with a valid token")));
