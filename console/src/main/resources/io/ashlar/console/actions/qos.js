// The form for the QoS limits of a volume or a pool.

/** @import { Pool, Qos, Volume } from "contract" */
import { rateField, textField } from "../components/fields.js";
import { openForm } from "../components/form.js";
import { path } from "../core/api.js";
import { duration } from "../core/format.js";
import { html, nothing } from "../core/libraries.js";
import { parseBytes, parseCount, parseSeconds } from "../core/parse.js";

/**
 * @param {"volumes" | "pools"} kind
 * @param {Volume | Pool} limited
 */
export function setQos(kind, { name, qos }) {
  const url = path`/v1/${kind}/${name}/qos`;
  openForm({
    title: `QoS limits of ${name}`,
    content: [
      kind === "pools" ? html`<p>All volumes of the pool share these limits.</p>` : nothing,
      textField("IOPS limit", "iops", {
        value: qos?.iops || "",
        isOptional: true,
        hint: "At least 10; empty for none.",
      }),
      rateField(qos?.bytesPerSecond),
      textField("Burst", "burst", {
        value: qos?.burstSeconds ? duration(qos.burstSeconds) : "",
        isOptional: true,
        hint: "Optional. Unused quota accumulates for this long, such as 10 s.",
      }),
    ],
    submit: "Save",
    change: ({ iops, rate, burst }) => {
      /** @type {Qos} */
      const body = { iops: parseCount(iops), bytesPerSecond: parseBytes(rate), burstSeconds: parseSeconds(burst) };
      return iops || rate ? { method: "PUT", url, body } : { method: "DELETE", url };
    },
    confirmation: () => `Saved the QoS limits of ${name}.`,
  });
}
