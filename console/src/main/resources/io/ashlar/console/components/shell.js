// What surrounds every page: navigation, the cluster's health, and the state of the connection.

/** @import { Route, Section } from "../core/router.js" */
/** @import { Session } from "../core/session.js" */
import { time } from "../core/format.js";
import { html, keyed, nothing } from "../core/libraries.js";
import { logOut } from "../core/session.js";
import { otherTheme, toggleTheme } from "../core/theme.js";
import { toast } from "./toast.js";
import { badge, stateBadge } from "./widgets.js";

export function brand() {
  return html`<span class="brand"><img src="/console/icon.svg" alt="" width="26" height="26">Ashlar</span>`;
}

/** In a tab of its own, which does not inherit the token. */
export function manualLink() {
  return html`<a class="manual" href="/manual/" target="_blank" rel="noopener">Manual</a>`;
}

/**
 * @param {Section[]} sections
 * @param {Route} route
 */
export function shell(sections, route) {
  const { session } = route;
  const { token, role, project } = session.identity;
  const { clusterName } = session;
  const node = session.local.data?.node;
  return html`<header>
      <div class="header-row">
        ${brand()}
        ${clusterName ? html`<strong class="cluster-name">${clusterName}</strong>` : nothing}
        <a href="#/overview" class="cluster-health" aria-live="polite">${project ? badge(`Project ${project}`, "info") : healthBadge(session)}</a>
        <span class="identity">${token ? `${token} (${role})` : "No login required"}${node ? ` · connected to node ${node}` : ""}</span>
        <button type="button" class="theme" aria-label="Use the ${otherTheme()} theme" title="Use the ${otherTheme()} theme" @click=${toggleTheme}></button>
        ${token ? html`<button type="button" @click=${() => logOut()}>Log out</button>` : nothing}
        ${tabs(sections, route.section)}
      </div>
    </header>
    ${banner(session)}
    <main class=${session.isReachable ? nothing : "stale"}>${pages(sections, route.section)}${keyed(route, route.render())}</main>
    ${toast()}`;
}

/**
 * A tab leads to the first page of its group.
 *
 * @param {Section[]} sections
 * @param {Section} shown
 */
function tabs(sections, shown) {
  const firsts = sections.filter(({ group }, index) => group !== sections[index - 1]?.group);
  return html`<nav aria-label="Sections">
    ${firsts.map(
      ({ id, group }) => html`<a href="#/${id}" aria-current=${group === shown.group ? "true" : nothing}>${group}</a>`,
    )}
    ${manualLink()}
  </nav>`;
}

/**
 * @param {Section[]} sections
 * @param {Section} shown
 */
function pages(sections, shown) {
  const members = sections.filter(({ group }) => group === shown.group);
  return members.length > 1
    ? html`<nav class="pages" aria-label="Pages of ${shown.group}">
        ${members.map(
          (section) =>
            html`<a href="#/${section.id}" aria-current=${section === shown ? "page" : nothing}>${section.title}</a>`,
        )}
      </nav>`
    : nothing;
}

/** @param {Session} session */
function healthBadge({ health, isReachable }) {
  return health.data && !health.error && isReachable ? stateBadge(health.data.status) : badge("Unknown", "neutral");
}

/** @param {Session} session */
function banner(session) {
  const { data, time: lastContact } = session.local;
  const node = data?.node ? `Node ${data.node}` : "This node";
  if (!session.isReachable) {
    return html`<p class="banner" role="alert">
      <strong>${node} does not respond.</strong>
      ${lastContact ? `This page shows the state of ${time(lastContact)}.` : nothing} The console keeps trying.
      ${otherConsoles(session)}
    </p>`;
  }
  if (!session.hasQuorum) {
    return html`<p class="banner" role="alert">
      <strong>${node} has no quorum.</strong> It has no contact with a Raft leader, so it cannot change anything and
      may show an outdated state. Start the nodes that are down, or check the network. ${otherConsoles(session)}
    </p>`;
  }
  return nothing;
}

/** @param {Session} session */
function otherConsoles({ nodes, local }) {
  const links = (nodes.data ?? [])
    .filter((node) => node.id !== local.data?.node)
    .slice(0, 4)
    .map(
      ({ id, addresses }) => html` <a href="${location.protocol}//${addresses.api}/${location.hash}">node ${id}</a>`,
    );
  return links.length > 0 ? html`Other consoles:${links}` : nothing;
}
