// The forms for QoS limits, priorities and latency targets.

/** @import { Priority, Qos, Volume } from "contract" */
/** @import { Values } from "../components/form.js" */
import { rateField, textField } from "../components/fields.js";
import { openForm } from "../components/form.js";
import { ApiError, path } from "../core/api.js";
import { duration } from "../core/format.js";
import { html, nothing } from "../core/libraries.js";
import { load, unchanged, volumeId } from "../core/objects.js";
import { parseBytes, parseCount, parseSeconds } from "../core/parse.js";

/** @param {Volume} volume */
export function limitVolume(volume) {
  openQosForm(volume, path`/v1/volumes/${volumeId(volume)}/qos`, unchanged("volumes", volume), nothing);
}

/** @param {string} name */
export async function limitPool(name) {
  const pool = await load("pools", name);
  const scope = html`<p>All volumes of the pool share these limits.</p>`;
  openQosForm(pool, path`/v1/pools/${name}/qos`, unchanged("pools", pool), scope);
}

/**
 * @param {{ name: string, qos?: Qos | null }} limited
 * @param {string} url
 * @param {() => Promise<void>} check
 * @param {unknown} explanation
 */
function openQosForm({ name, qos }, url, check, explanation) {
  openForm({
    title: `QoS limits of ${name}`,
    content: [explanation, qosFields(qos)],
    submit: "Save",
    check,
    change: (values) => qosChange(url, values),
    confirmation: () => `Saved the QoS limits of ${name}.`,
  });
}

/** @param {Qos | null | undefined} qos */
export function qosFields(qos) {
  return [
    textField("IOPS limit", "iops", { value: qos?.iops || "", isOptional: true, hint: "At least 10; empty for none." }),
    rateField(qos?.bytesPerSecond),
    textField("Burst", "burst", {
      value: qos?.burstSeconds ? duration(qos.burstSeconds) : "",
      isOptional: true,
      hint: "Optional. Unused quota accumulates for this long, such as 10 s.",
    }),
  ];
}

/**
 * @param {string} url
 * @param {Values} values of the QoS fields
 */
export function qosChange(url, { iops, rate, burst }) {
  /** @type {Qos} */
  const body = { iops: parseCount(iops), bytesPerSecond: parseBytes(rate), burstSeconds: parseSeconds(burst) };
  const isLimited = Boolean(body.iops || body.bytesPerSecond);
  if (body.burstSeconds && !isLimited) {
    throw new ApiError(
      "invalid",
      "a burst applies only to a limit",
      'enter an "IOPS limit" or a "Throughput limit", or empty "Burst"',
    );
  }
  return isLimited ? { method: "PUT", url, body } : { method: "DELETE", url };
}

/** @param {Volume} volume */
export function setPriority(volume) {
  const { name, priority } = volume;
  openForm({
    title: `Priority of ${name}`,
    content: [
      html`<p>It applies while the pool's latency is above its target. A pool without a target gets one.</p>`,
      textField("Weight", "weight", { value: priority?.weight ?? 100, hint: "From 1 to 1000; the default is 100." }),
      textField("Reserved IOPS", "reserved", {
        value: priority?.reservedIops,
        isOptional: true,
        hint: "Never throttled for other volumes; each 32 KiB counts as one.",
      }),
    ],
    submit: "Save",
    check: unchanged("volumes", volume),
    change: ({ weight, reserved }) => ({
      method: "PUT",
      url: path`/v1/volumes/${volumeId(volume)}/priority`,
      body: /** @satisfies {Priority} */ ({ weight: parseCount(weight), reservedIops: parseCount(reserved) }),
    }),
    confirmation: () => `Saved the priority of ${name}.`,
  });
}

/** @param {string} name */
export async function setLatencyTarget(name) {
  const pool = await load("pools", name);
  const { latencyTargetMicros } = pool;
  openForm({
    title: `Latency target of ${name}`,
    content: [
      html`<p>Above it, volumes with deep queues are throttled by weight, so that they do not slow the others.</p>`,
      textField("Target", "target", {
        value: latencyTargetMicros ? `${latencyTargetMicros / 1000} ms` : "",
        isOptional: true,
        hint: "From 0.5 ms to 1000 ms; empty for none.",
      }),
    ],
    submit: "Save",
    check: unchanged("pools", pool),
    change: ({ target }) => {
      const [, amount] = /^(\d+(?:\.\d+)?)\s*ms$/.exec(target) ?? [];
      if (target && !amount) {
        throw new ApiError("invalid", `'${target}' is not a latency`, "write it like 3 ms");
      }
      const body = { micros: target ? Math.round(Number(amount) * 1000) : undefined };
      return { method: "PUT", url: path`/v1/pools/${name}/latency`, body };
    },
    confirmation: () => `Saved the latency target of ${name}.`,
  });
}
