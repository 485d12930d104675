// Forms that change mirrors, and fail them over.

/** @import { MirrorPeer, MirrorStatus, RehearseMirror, SetMirror } from "contract" */
/** @import { Values } from "../components/form.js" */
import { connectedHostsNotice } from "../components/connected.js";
import { namesField, rateField, selectField, sideBySide, textField, volumesField } from "../components/fields.js";
import { openConfirmation, openForm } from "../components/form.js";
import { forceQuery, path } from "../core/api.js";
import { duration, SECONDS, time } from "../core/format.js";
import { html } from "../core/libraries.js";
import { load, requireUnused, unchanged, unchangedFromNow } from "../core/objects.js";
import { parseBytes, parseSeconds, parseVolumes } from "../core/parse.js";
import { detailLink } from "../core/router.js";

const LOSING_ACCESS = "The next read or write there will fail. Detach the volumes first.";

const SNAPSHOT_CHOICES = [
  { value: "no", text: "Not mirrored" },
  { value: "yes", text: "Mirrored" },
];

/** @param {MirrorStatus} [mirror] */
async function mirrorFields(mirror) {
  return [
    await volumesField(mirror?.volumes),
    sideBySide(
      textField("RPO", "rpo", {
        value: duration(mirror?.rpoSeconds ?? SECONDS.min),
        hint: "The goal for the lag: 10 s to 7 d.",
      }),
      rateField(mirror?.bytesPerSecond),
    ),
    selectField("Snapshots", "snapshots", SNAPSHOT_CHOICES, mirror?.snapshots ? "yes" : "no"),
  ];
}

/**
 * @param {Values} values
 * @returns {SetMirror}
 */
function mirrorSettings({ volumes, rpo, rate, snapshots }) {
  return {
    volumes: parseVolumes(volumes),
    rpoSeconds: parseSeconds(rpo),
    bytesPerSecond: parseBytes(rate) ?? 0,
    snapshots: snapshots === "yes",
  };
}

/** @param {MirrorPeer[]} peers */
export async function createMirror(peers) {
  openForm({
    title: "Create a mirror",
    content: [
      textField("Name", "name"),
      sideBySide(namesField("Peer", "peer", peers), textField("Pool on the peer", "pool", { value: "default" })),
      await mirrorFields(),
    ],
    submit: "Create",
    check: ({ name }) => requireUnused("mirrors", name),
    change: (values) => ({
      method: "PUT",
      url: path`/v1/mirrors/${values.name}`,
      body: /** @satisfies {SetMirror} */ ({ peer: values.peer, pool: values.pool, ...mirrorSettings(values) }),
    }),
    confirmation: ({ name }) => `Created mirror ${name}.`,
    next: ({ name }) => detailLink("mirrors", name),
  });
}

/** @param {string} name */
export async function editMirror(name) {
  const mirror = await load("mirrors", name);
  openForm({
    title: `Edit mirror ${mirror.name}`,
    content: await mirrorFields(mirror),
    submit: "Save",
    check: unchanged("mirrors", mirror),
    change: (values) => ({ method: "PUT", url: path`/v1/mirrors/${mirror.name}`, body: mirrorSettings(values) }),
    confirmation: () => `Saved mirror ${mirror.name}.`,
  });
}

/** @param {string} name */
export async function pauseMirror(name) {
  openConfirmation({
    verb: "Pause",
    subject: `mirror ${name}`,
    effect: "Transfers stop, and the lag grows.",
    check: await unchangedFromNow("mirrors", name),
    change: { method: "PUT", url: path`/v1/mirrors/${name}`, body: /** @satisfies {SetMirror} */ ({ paused: true }) },
    done: "Paused",
  });
}

/** @param {string} name */
export async function resumeMirror(name) {
  openConfirmation({
    verb: "Resume",
    subject: `mirror ${name}`,
    effect: "Transfers continue, unless the peer has paused them too.",
    check: await unchangedFromNow("mirrors", name),
    change: { method: "PUT", url: path`/v1/mirrors/${name}`, body: /** @satisfies {SetMirror} */ ({ paused: false }) },
    done: "Resumed",
  });
}

/** @param {string} name */
export async function syncMirror(name) {
  openConfirmation({
    verb: "Sync",
    subject: `mirror ${name}`,
    effect: "A point is taken now. It has arrived when the recovery point is this recent.",
    check: await unchangedFromNow("mirrors", name),
    change: { method: "POST", url: path`/v1/mirrors/${name}/sync` },
    done: "Syncing",
  });
}

/** @param {string} name */
export async function verifyMirror(name) {
  openConfirmation({
    verb: "Verify",
    subject: `mirror ${name}`,
    effect: "Both clusters read all data and compare hashes.",
    check: await unchangedFromNow("mirrors", name),
    change: { method: "POST", url: path`/v1/mirrors/${name}/verify` },
    done: "Verifying",
  });
}

/** @param {string} name */
export async function rehearseMirror(name) {
  openForm({
    title: `Rehearse mirror ${name}`,
    content: textField("Suffix", "suffix", {
      value: "-rehearsal",
      hint: "Each volume is cloned from the newest point, with this appended to its name.",
    }),
    submit: "Rehearse",
    check: await unchangedFromNow("mirrors", name),
    change: ({ suffix }) => ({
      method: "POST",
      url: path`/v1/mirrors/${name}/rehearse`,
      body: /** @satisfies {RehearseMirror} */ ({ suffix }),
    }),
    confirmation: () => `Cloned the volumes of ${name}.`,
  });
}

/** @param {MirrorStatus} mirror */
export async function failOverMirror(mirror) {
  const { name, peer, volumes } = mirror;
  openConfirmation({
    verb: "Fail over",
    subject: `mirror ${name}`,
    effect: [
      await connectedHostsNotice(volumes, LOSING_ACCESS),
      html`<p>This cluster stops serving the volumes. Once ${peer} has every write, it becomes the source.</p>`,
    ],
    check: unchanged("mirrors", mirror),
    change: { method: "POST", url: path`/v1/mirrors/${name}/failover` },
    done: "Failing over",
    isDestructive: true,
    typedName: name,
  });
}

/** @param {MirrorStatus} mirror */
export function promoteMirror(mirror) {
  const { name, peer, role, recoveryPoint } = mirror;
  const isForced = role !== "demoted";
  openConfirmation({
    verb: "Promote",
    subject: `mirror ${name}`,
    effect: isForced
      ? `Do this only if ${peer} is lost. This cluster becomes the source, without the writes that ${peer} took after ${time(recoveryPoint)}. Stop its hosts if it still runs.`
      : "This undoes the planned failover, and this cluster serves the volumes again.",
    isDestructive: true,
    typedName: name,
    check: unchanged("mirrors", mirror),
    change: { method: "POST", url: path`/v1/mirrors/${name}/promote` + forceQuery(isForced) },
    done: "Promoted",
  });
}

/** @param {string} name */
export async function acceptMirror(name) {
  openConfirmation({
    verb: "Accept",
    subject: `the data of mirror ${name}`,
    effect: "It has differed from the former source's. Check or repair it first; the mismatch is no longer reported.",
    check: await unchangedFromNow("mirrors", name),
    change: { method: "POST", url: path`/v1/mirrors/${name}/accept` },
    done: "Accepted",
  });
}

/** @param {MirrorStatus} mirror */
export async function resyncMirror(mirror) {
  const { name, peer, volumes } = mirror;
  openConfirmation({
    verb: "Resync",
    subject: `mirror ${name}`,
    effect: [
      await connectedHostsNotice(volumes, LOSING_ACCESS),
      html`<p>The data of ${peer} replaces that of this cluster, which is kept in snapshots named before-resync-*.</p>`,
    ],
    check: unchanged("mirrors", mirror),
    change: { method: "POST", url: path`/v1/mirrors/${name}/resync` },
    done: "Resyncing",
    isDestructive: true,
    typedName: name,
  });
}

/** @param {MirrorStatus} mirror */
export function deleteMirror(mirror) {
  const { name, peer, role } = mirror;
  const isForced = role !== "source";
  const volumes = isForced ? "The copies become ordinary volumes, which hosts can use." : "The volumes are kept.";
  openConfirmation({
    verb: "Delete",
    subject: `mirror ${name}`,
    effect: `${volumes} Delete the mirror on ${peer} too. A new one starts with a full copy.`,
    typedName: name,
    check: unchanged("mirrors", mirror),
    change: { method: "DELETE", url: path`/v1/mirrors/${name}` + forceQuery(isForced) },
    done: "Deleted",
    next: "#/mirrors",
  });
}
