// Numbers, sizes and times as text.

import { inConsoleTerms } from "./wording.js";

const UNITS = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];
/** @type {Record<string, number>} */
export const SECONDS = { s: 1, min: 60, h: 3600, d: 86_400 };
const ABSENT = "–";
const WHOLE = new Intl.NumberFormat("en", { maximumFractionDigits: 0 });
const THREE_DIGITS = new Intl.NumberFormat("en", { maximumSignificantDigits: 3 });

/** @typedef {number | null | undefined} Quantity */

/** @param {Quantity} value */
export function number(value) {
  return value == null ? ABSENT : (value < 100 ? THREE_DIGITS : WHOLE).format(value);
}

/**
 * @param {number} value
 * @param {string} noun in the singular
 */
export function count(value, noun) {
  return `${number(value)} ${noun}${value === 1 ? "" : "s"}`;
}

/** @param {Quantity} value */
export function bytes(value) {
  if (value == null) {
    return ABSENT;
  }
  const power = Math.max(
    0,
    UNITS.findLastIndex((_, index) => value >= 1024 ** index),
  );
  return `${number(value / 1024 ** power)} ${UNITS[power]}`;
}

/**
 * A size without rounding, as the API parses it.
 *
 * @param {number} value
 */
export function exactBytes(value) {
  const power = UNITS.findLastIndex((_, index) => index === 0 || (value > 0 && value % 1024 ** index === 0));
  return `${value / 1024 ** power} ${UNITS[power]}`;
}

/** @param {Quantity} value */
export function bytesPerSecond(value) {
  return value == null ? ABSENT : `${bytes(value)}/s`;
}

/**
 * Without rounding, in the largest unit that allows that.
 *
 * @param {number} seconds
 */
export function duration(seconds) {
  const unit = Object.keys(SECONDS).findLast((each) => seconds > 0 && seconds % SECONDS[each] === 0) ?? "s";
  return `${seconds / SECONDS[unit]} ${unit}`;
}

/**
 * The offset into a schedule's period, as a time of day if it is one.
 *
 * @param {{ everySeconds: number, atSeconds: number }} period
 */
export function periodOffset({ everySeconds, atSeconds }) {
  const isTimeOfDay = everySeconds % SECONDS.d === 0 && atSeconds < SECONDS.d && atSeconds % SECONDS.min === 0;
  return isTimeOfDay ? new Date(atSeconds * 1000).toISOString().slice(11, 16) : duration(atSeconds);
}

/** @param {Quantity} seconds rounded to three digits */
export function age(seconds) {
  if (seconds == null) {
    return ABSENT;
  }
  const unit = Object.keys(SECONDS).findLast((each) => seconds >= 2 * SECONDS[each]) ?? "s";
  return `${number(seconds / SECONDS[unit])} ${unit}`;
}

/** @param {import("contract").Qos | null | undefined} qos */
export function qosLimits(qos) {
  const limits = [qos?.iops && `${number(qos.iops)} IOPS`, qos?.bytesPerSecond && bytesPerSecond(qos.bytesPerSecond)];
  return limits.filter(Boolean).join(", ") || "None";
}

/** @param {Quantity} value */
export function millis(value) {
  return value == null ? ABSENT : `${number(value)} ms`;
}

/**
 * In the browser's time zone, such as 2026-03-01 14:05:09 UTC+1.
 *
 * @param {string | number | null | undefined} instant
 */
export function time(instant) {
  if (instant == null) {
    return ABSENT;
  }
  const offset = -new Date(instant).getTimezoneOffset();
  const [hours, minutes] = [Math.trunc(Math.abs(offset) / 60), Math.abs(offset) % 60];
  const zone = offset === 0 ? "" : `${offset > 0 ? "+" : "-"}${hours}${minutes ? `:${minutes}` : ""}`;
  return `${timeWithoutZone(instant)} UTC${zone}`;
}

/** @param {string | number} instant */
export function timeWithoutZone(instant) {
  const date = new Date(instant);
  const shifted = new Date(date.getTime() - date.getTimezoneOffset() * 60_000);
  return shifted.toISOString().slice(0, 19).replace("T", " ");
}

/**
 * A constant of the API, such as MOVE_POOL, as words.
 *
 * @param {string} constant
 */
export function words(constant) {
  return capitalized(constant.toLowerCase().replaceAll(/[_-]/g, " "));
}

/**
 * A message of the API as a sentence.
 *
 * @param {string} text
 */
export function sentence(text) {
  return capitalized(inConsoleTerms(text)) + (/[.!?]$/.test(text) ? "" : ".");
}

/** @param {string} text */
export function capitalized(text) {
  return text.charAt(0).toUpperCase() + text.slice(1);
}
