// Volumes that cannot be filled from their backup or image.

/** @import { Volume } from "contract" */
import { login } from "../core/session.js";
import { stateBadge } from "./widgets.js";

/**
 * A project's token does not see the conditions.
 *
 * @param {string} volume
 */
export function stallOf(volume) {
  return login.session?.health.data?.conditions.find(
    ({ code, subject }) => code === "RESTORE_STALLED" && subject === `volume/${volume}`,
  );
}

/** @param {Volume} volume */
export function volumeHealth({ name, health }) {
  return stateBadge(stallOf(name) ? "STALLED" : health);
}
