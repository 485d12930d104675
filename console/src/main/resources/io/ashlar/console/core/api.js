// Requests to the HTTP API of the node that serves the console.

const TOKEN_KEY = "ashlar.token";

/** A node waits up to 30 s for a Raft leader before it reports an error. */
const TIMEOUT_MILLIS = 40_000;

/** The API's error, or one in the same form for a request that got no answer. */
export class ApiError extends Error {
  /**
   * @param {string} code
   * @param {string} message
   * @param {string} remedy
   */
  constructor(code, message, remedy) {
    super(message);
    this.code = code;
    this.remedy = remedy;
  }

  /** @param {unknown} thrown */
  static of(thrown) {
    return thrown instanceof ApiError ? thrown : new ApiError("console", String(thrown), "reload the page");
  }
}

/** The token stays in this tab's session storage. A cookie would also be sent with other sites' requests. */
export const token = {
  get: () => sessionStorage.getItem(TOKEN_KEY),
  /** @param {string} secret */
  set: (secret) => sessionStorage.setItem(TOKEN_KEY, secret),
  clear: () => sessionStorage.removeItem(TOKEN_KEY),
};

/** @type {(error: ApiError) => void} */
let unauthenticated = () => {};

/** @param {(error: ApiError) => void} listener called whenever the node refuses the token */
export function onUnauthenticated(listener) {
  unauthenticated = listener;
}

/**
 * A template tag that escapes names for a path.
 *
 * @param {TemplateStringsArray} parts
 * @param {...(string | number)} names
 */
export function path(parts, ...names) {
  // Browsers resolve these even when they are escaped, so the request would go to another resource.
  const dots = names.find((name) => name === "." || name === "..");
  if (dots) {
    throw new ApiError("invalid", `a browser cannot send the name '${dots}'`, "use the command 'ashlar'");
  }
  return String.raw({ raw: parts }, ...names.map(encodeURIComponent));
}

/** @param {unknown} isForced */
export function forceQuery(isForced) {
  return isForced ? "?force=true" : "";
}

/**
 * @typedef {object} RequestOptions
 * @property {object} [body]
 * @property {string} [idempotencyKey]
 * @property {AbortSignal} [signal]
 * @property {number} [timeoutMillis]
 */

/**
 * @template T
 * @param {string} method
 * @param {string} url
 * @param {RequestOptions} [options]
 * @returns {Promise<T>} rejected with an ApiError
 */
export async function request(method, url, options = {}) {
  const { response, text } = await exchange(method, url, options);
  if (response.ok) {
    return JSON.parse(text || "null");
  }
  const error = failure(response, text);
  if (response.status === 401) {
    unauthenticated(error);
  }
  throw error;
}

/**
 * @param {string} method
 * @param {string} url
 * @param {RequestOptions} options
 */
async function exchange(method, url, { body, idempotencyKey, signal, timeoutMillis = TIMEOUT_MILLIS }) {
  const secret = token.get();
  const timeout = AbortSignal.timeout(timeoutMillis);
  try {
    const response = await fetch(url, {
      method,
      headers: {
        ...(secret && { Authorization: `Bearer ${secret}` }),
        ...(body && { "Content-Type": "application/json" }),
        ...(idempotencyKey && { "Idempotency-Key": idempotencyKey }),
      },
      body: body && JSON.stringify(body),
      cache: "no-store",
      signal: signal ? AbortSignal.any([signal, timeout]) : timeout,
    });
    return { response, text: await response.text() };
  } catch {
    throw new ApiError(
      "unreachable",
      `the node at ${location.host} does not respond`,
      method === "GET"
        ? "check the node and the network, or open the console of another node"
        : "the change may have been made; submitting this form again unchanged does not make it twice",
    );
  }
}

/**
 * @param {Response} response
 * @param {string} text
 */
function failure(response, text) {
  if (response.headers.get("Content-Type")?.startsWith("application/json")) {
    /** @type {import("contract").Failure} */
    const { code, message, remedy } = JSON.parse(text);
    return new ApiError(code, message, remedy);
  }
  return new ApiError("unreachable", `${location.host} answered HTTP ${response.status}`, "check the node's proxy");
}
