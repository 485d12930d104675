// Reads what users type into forms. An empty field gives undefined, and bad input throws an ApiError.

import { ApiError } from "./api.js";
import { SECONDS } from "./format.js";

/**
 * @param {string} text
 * @param {string} kind
 * @param {string} example
 * @param {number} value
 */
function checked(text, kind, example, value) {
  if (text === "") {
    return undefined;
  }
  if (!Number.isSafeInteger(value)) {
    throw new ApiError("invalid", `'${text}' is not ${kind}`, `write it like ${example}`);
  }
  return value;
}

/** @param {string} text */
export function parseCount(text) {
  return checked(text, "a whole number", "2000", /^\d+$/.test(text) ? Number(text) : Number.NaN);
}

/** @param {string} text a size, or a size per second; only 0 needs no unit */
export function parseBytes(text) {
  const [, amount, prefix = ""] = /^(\d+(?:\.\d+)?)\s*(?:([kmgtp])(?:ib)?|b)(?:\/s)?$/i.exec(text) ?? [];
  const power = ["", "k", "m", "g", "t", "p"].indexOf(prefix.toLowerCase());
  return checked(text, "a size", "100 MiB or 1.5 TiB", text === "0" ? 0 : Math.round(Number(amount) * 1024 ** power));
}

/** @param {string} text a duration, or hours and minutes; only 0 needs no unit */
export function parseSeconds(text) {
  const clock = /^([01]?\d|2[0-3]):([0-5]\d)$/.exec(text);
  if (clock) {
    return Number(clock[1]) * SECONDS.h + Number(clock[2]) * SECONDS.min;
  }
  const [, amount, unit] = /^(\d+)\s*(s|min|h|d)$/.exec(text.toLowerCase()) ?? [];
  return checked(text, "a duration", "30 s, 15 min, 6 h or 7 d", text === "0" ? 0 : Number(amount) * SECONDS[unit]);
}

/** @param {string | undefined} text words with spaces or commas between them, or the value of a checklist */
export function parseList(text) {
  return (text ?? "").split(/[\s,]+/).filter(Boolean);
}

/** @param {string | undefined} text the value of a checklist, in which at least one must be checked */
export function parseVolumes(text) {
  if (!text) {
    throw new ApiError("invalid", "no volume is selected", "select at least one");
  }
  return parseList(text);
}
