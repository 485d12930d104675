// Shows the page that the URL's fragment names, such as #/volumes/db.

/** @import { Session } from "./session.js" */
import { ApiError } from "./api.js";
import { Poller } from "./polling.js";

/**
 * Opens a page: starts its polling, and returns the function that renders it.
 *
 * @typedef {(context: { poller: Poller, session: Session, name: string }) => () => unknown} Page
 */

/**
 * @typedef {object} Section
 * @property {string} id the first segment of its fragment
 * @property {string} title
 * @property {string} group the tab that it is under
 * @property {Page} page
 * @property {Page} [detail] for a fragment with a name after the id
 * @property {boolean} [isForProjects] whether the token of a project may see it
 */

/**
 * @param {string} section
 * @param {string} name
 */
export function detailLink(section, name) {
  return `#/${section}/${encodeURIComponent(name)}`;
}

/** @param {string} name */
export function volumeLink(name) {
  return detailLink("volumes", name);
}

/** The page for one fragment and one login. */
export class Route {
  #poller = new Poller();
  fragment = location.hash;

  /**
   * @param {Section[]} sections the first is shown if the fragment names none
   * @param {Session} session
   * @param {(error: ApiError) => unknown} renderError
   */
  constructor(sections, session, renderError) {
    const [, id, name = ""] = this.fragment.split("/");
    this.session = session;
    this.section = sections.find((section) => section.id === id) ?? sections[0];
    const page = (name && this.section.detail) || this.section.page;
    try {
      this.render = page({ poller: this.#poller, session, name: decodeURIComponent(name) });
    } catch (error) {
      this.render = () => renderError(ApiError.of(error));
    }
  }

  close() {
    this.#poller.close();
  }
}
