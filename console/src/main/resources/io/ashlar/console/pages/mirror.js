// One mirror, with the actions that its role and state allow.

/** @import { MirrorStatus } from "contract" */
/** @import { Resource } from "../core/polling.js" */
/** @import { Page } from "../core/router.js" */
import {
  acceptMirror,
  deleteMirror,
  editMirror,
  failOverMirror,
  pauseMirror,
  promoteMirror,
  rehearseMirror,
  resumeMirror,
  resyncMirror,
  syncMirror,
  verifyMirror,
} from "../actions/mirrors.js";
import {
  action,
  bytesProgress,
  card,
  facts,
  ifFound,
  loaded,
  pageHeading,
  stateBadge,
  volumeAnchor,
} from "../components/widgets.js";
import { path } from "../core/api.js";
import { age, bytesPerSecond, duration, sentence, time, words } from "../core/format.js";
import { html, nothing } from "../core/libraries.js";

const SPLIT_BRAIN =
  "Both clusters are sources, so transfers have stopped. Resync on the cluster whose data is to be replaced";

/** @type {Page} */
export function mirrorPage({ poller, name }) {
  /** @type {Resource<MirrorStatus>} */
  const mirror = poller.poll(path`/v1/mirrors/${name}`);
  return () => {
    const shown = ifFound(mirror);
    return [
      pageHeading(html`<a href="#/mirrors">Mirrors</a> / ${name}`, shown && buttons(shown)),
      loaded(mirror, body),
    ];
  };
}

/** @param {MirrorStatus} mirror */
function buttons(mirror) {
  const { name, role, state, paused } = mirror;
  const isSource = role === "source";
  return [
    isSource && [action("Edit", () => editMirror(name)), action("Sync", () => syncMirror(name))],
    role === "destination" && [
      action("Rehearse", () => rehearseMirror(name)),
      action("Verify", () => verifyMirror(name)),
    ],
    paused ? action("Resume", () => resumeMirror(name)) : action("Pause", () => pauseMirror(name)),
    isSource
      ? action("Fail over", () => failOverMirror(mirror), { style: "danger" })
      : action("Promote", () => promoteMirror(mirror), { style: "danger" }),
    isSource && mirror.mismatch && action("Accept", () => acceptMirror(name), { style: "danger" }),
    ["split-brain", "mismatch", "failed"].includes(state) &&
      action("Resync", () => resyncMirror(mirror), { style: "danger" }),
    action("Delete", () => deleteMirror(mirror), { style: "danger" }),
  ].filter(Boolean);
}

/** @param {MirrorStatus} mirror */
function body(mirror) {
  const problem = mirror.state === "split-brain" ? SPLIT_BRAIN : (mirror.mismatch ?? mirror.error);
  const properties = facts({
    State: stateBadge(mirror.state.toUpperCase()),
    Role: words(mirror.role),
    Peer: mirror.peer,
    "Recovery point": time(mirror.recoveryPoint),
    Lag: age(mirror.lagSeconds),
    RPO: duration(mirror.rpoSeconds),
    "Throughput limit": mirror.bytesPerSecond ? bytesPerSecond(mirror.bytesPerSecond) : "None",
    Snapshots: mirror.snapshots ? "Mirrored" : "Not mirrored",
    Transfer: mirror.transfer ? bytesProgress(mirror.transfer) : undefined,
    Verifying: mirror.verification ? bytesProgress(mirror.verification) : undefined,
    Verified: mirror.verified ? time(mirror.verified) : undefined,
  });
  return html`${problem ? html`<p class="notice critical">${sentence(problem)}</p>` : nothing}
    ${(mirror.warnings ?? []).map((warning) => html`<p class="notice warning">${sentence(warning)}</p>`)}
    <div class="card">${properties}</div>
    ${card(
      "Volumes",
      mirror.volumes.map((volume) => html`<span class="chip">${volumeAnchor(volume)}</span> `),
    )}`;
}
