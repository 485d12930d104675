// What a host needs to attach a volume.

/** @import { Host, Status, Volume } from "contract" */
/** @import { Recipe } from "../core/attach.js" */
import { iscsiRecipe, nvmeRecipe, shellWord } from "../core/attach.js";
import { html, nothing } from "../core/libraries.js";
import { update } from "../core/rendering.js";
import { codeBlock, facts, placeholder } from "./widgets.js";

/** The value of the choice for a host that was never added. */
const OTHER_HOST = "";

export class AttachInstructions {
  /** @type {string | undefined} the name of a host */
  #chosen;

  /**
   * @param {Volume} volume
   * @param {Status} status
   * @param {Host[]} hosts
   */
  render(volume, status, hosts) {
    const mapped = volume.mappings.map(({ host }) => host);
    const names = [
      ...new Set(volume.anyHostLun == null ? mapped : [...mapped, OTHER_HOST, ...hosts.map(({ name }) => name)]),
    ];
    const chosen = names.find((name) => name === this.#chosen) ?? names[0];
    const host = hosts.find(({ name }) => name === chosen);
    return html`${facts({
      WWN: html`<code>naa.${volume.wwn}</code>`,
      "iSCSI target": html`<code>${status.target}</code>`,
      "NVMe subsystem": status.subsystemNqn ? html`<code>${status.subsystemNqn}</code>` : undefined,
    })}
    ${
      names.length === 0
        ? placeholder("No host sees this volume. Map it to a host, or to a host group that has one.")
        : [this.#hostField(names, chosen), host || chosen === OTHER_HOST ? commands(volume, status, host) : nothing]
    }`;
  }

  /**
   * @param {string[]} names
   * @param {string} chosen
   */
  #hostField(names, chosen) {
    /** @param {{ target: HTMLSelectElement }} event */
    const onChange = ({ target }) => {
      this.#chosen = target.value;
      update();
    };
    return html`<div class="field">
      <label for="attach-host">Commands for</label>
      <select id="attach-host" @change=${onChange}>
        ${names.map((name) => html`<option value=${name} .selected=${name === chosen}>${name || "A host that was not added"}</option>`)}
      </select>
    </div>`;
  }
}

/**
 * @param {Volume} volume
 * @param {Status} status
 * @param {Host | undefined} host
 */
function commands(volume, status, host) {
  if (host?.fenced) {
    return html`<p class="notice critical">This host is fenced. It sees the volume only after "Unfence" on its page.</p>`;
  }
  const hostOption = host ? ` --host ${shellWord(host.name)}` : "";
  return html`${recipe("Linux, iSCSI with multipathing set up", iscsiRecipe(volume, status, host))}
    ${recipe("Linux, NVMe/TCP", nvmeRecipe(volume, status, host))}
    <p class="hint">For a libvirt VM: <code>ashlar volume show ${shellWord(volume.name)} --commands${hostOption}</code></p>`;
}

/**
 * @param {string} title
 * @param {Recipe} recipe
 */
function recipe(title, { note, commands }) {
  return html`<div>
    <h3>${title}</h3>
    ${note ? html`<p class="hint">${note}</p>` : nothing} ${commands ? codeBlock(commands) : nothing}
  </div>`;
}
