// Forms that change pools.

/** @import { CreatePool, Pool, PoolSettings } from "contract" */
/** @import { Values } from "../components/form.js" */
import { checkboxField, selectField, sideBySide, textField } from "../components/fields.js";
import { openConfirmation, openForm } from "../components/form.js";
import { path } from "../core/api.js";
import { duration, SECONDS } from "../core/format.js";
import { html } from "../core/libraries.js";
import { load, requireUnused, unchanged, unchangedFromNow } from "../core/objects.js";
import { parseCount, parseSeconds } from "../core/parse.js";

const CLASSES = ["any", "nvme", "ssd", "hdd"].map((value) => ({ value }));

/** @param {Partial<Pool> & Pick<Pool, "placementGroups" | "compression">} pool */
function poolFields({ replicas, inSyncMin, placementGroups, compression, layout }) {
  return [
    sideBySide(
      textField("Replicas", "replicas", {
        value: replicas ?? "",
        isOptional: !replicas,
        hint: "Each in its own failure domain.",
      }),
      textField("Minimum in sync", "inSyncMin", {
        value: inSyncMin ?? "",
        isOptional: !replicas,
        hint: "With fewer, writes wait.",
      }),
    ),
    textField("Placement groups", "groups", {
      value: placementGroups,
      hint: "A power of two. It can only grow, and does so with the cluster.",
    }),
    selectField("Compression", "compression", [{ value: "none" }, { value: "lz4" }], compression),
    selectField("Disk class", "deviceClass", CLASSES, layout?.deviceClass ?? "any"),
  ];
}

/**
 * @param {Values} values
 * @returns {PoolSettings}
 */
function poolSettings({ replicas, inSyncMin, groups, compression }) {
  return {
    replicas: parseCount(replicas),
    inSyncMin: parseCount(inSyncMin),
    placementGroups: parseCount(groups),
    compression,
  };
}

export function createPool() {
  openForm({
    title: "Create a pool",
    content: [
      textField("Name", "name"),
      poolFields({ placementGroups: 64, compression: "none" }),
      html`<p>Leave the replicas and the minimum empty for those that suit the cluster.</p>`,
    ],
    submit: "Create",
    check: ({ name }) => requireUnused("pools", name),
    change: (values) => ({
      method: "POST",
      url: "/v1/pools",
      body: /** @satisfies {CreatePool} */ ({
        name: values.name,
        ...poolSettings(values),
        ...(values.deviceClass !== "any" && { deviceClass: values.deviceClass }),
      }),
    }),
    confirmation: ({ name }) => `Created pool ${name}.`,
  });
}

/** @param {string} name */
export async function editPool(name) {
  const pool = await load("pools", name);
  const minimum = pool.inSyncMinWanted ?? pool.inSyncMin;
  const code = pool.coding?.code ?? "none";
  const coldSeconds = pool.coding?.coldSeconds ?? SECONDS.h;
  const fragmentClass = pool.layout?.fragmentClass ?? "same";
  const codes = ["none", "4+2", "2+2", "2+1"].map((value) => ({ value }));
  openForm({
    title: `Edit pool ${pool.name}`,
    content: [
      poolFields({ ...pool, inSyncMin: minimum }),
      selectField("Erasure code for cold data", "code", codes, code),
      sideBySide(
        textField("Cold after", "cold", { value: duration(coldSeconds) }),
        selectField("Class for fragments", "fragmentClass", [{ value: "same" }, ...CLASSES.slice(1)], fragmentClass),
      ),
      checkboxField("Allow a code and replicas that survive different numbers of failures", "force"),
    ],
    submit: "Save",
    check: unchanged("pools", pool),
    change: (values) => {
      const { replicas, inSyncMin, placementGroups, compression } = poolSettings(values);
      // Only changed settings are sent.
      const body = {
        compression,
        ...((replicas !== pool.replicas || inSyncMin !== minimum) && { replicas, inSyncMin }),
        ...(placementGroups !== pool.placementGroups && { placementGroups }),
        ...(values.deviceClass !== (pool.layout?.deviceClass ?? "any") && { deviceClass: values.deviceClass }),
        ...(values.code !== code && { code: values.code }),
        ...(parseSeconds(values.cold) !== coldSeconds && { coldSeconds: parseSeconds(values.cold) }),
        ...(values.fragmentClass !== fragmentClass && { fragmentClass: values.fragmentClass }),
        ...(values.code !== "none" && values.force && { force: true }),
      };
      return { method: "PUT", url: path`/v1/pools/${pool.name}/settings`, body };
    },
    confirmation: () => `Saved pool ${pool.name}.`,
  });
}

/** @param {string} name */
export async function deletePool(name) {
  openConfirmation({
    verb: "Delete",
    subject: `pool ${name}`,
    effect: "It must have no volumes, including those in the trash.",
    check: await unchangedFromNow("pools", name),
    change: { method: "DELETE", url: path`/v1/pools/${name}` },
    done: "Deleted",
  });
}
