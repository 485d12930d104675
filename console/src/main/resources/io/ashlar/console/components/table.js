// A table with search, sorting, paging and selection. Only the rows of one page are in the DOM.

/** @import { Resource } from "../core/polling.js" */
import { number } from "../core/format.js";
import { html, nothing, repeat } from "../core/libraries.js";
import { update } from "../core/rendering.js";
import { loaded, placeholder } from "./widgets.js";

/** Each row of a bulk action takes an entry of the audit log, and an idempotency key. */
const SELECTED_MAX = 500;

const COLLATOR = new Intl.Collator("en", { numeric: true });

/**
 * @template Row
 * @typedef {object} Column
 * @property {string} title
 * @property {(row: Row) => unknown} cell
 * @property {(row: Row) => string | number} [sortKey]
 * @property {"number" | "time" | "text" | "buttons"} [kind] decides its alignment and its width on a phone
 */

/**
 * @template Row
 * @typedef {object} TableDefinition
 * @property {string} noun what the rows are, in the plural
 * @property {Column<Row>[]} columns
 * @property {(row: Row) => string | number} key
 * @property {(row: Row) => string} [searchText]
 * @property {number} [pageRows]
 * @property {string} [empty] shown instead of a table without rows
 * @property {{ name: (row: Row) => string, actions: (selected: Row[]) => unknown }} [bulk] lets the user select rows
 */

/** @template Row */
export class Table {
  #definition;
  #query = "";
  #page = 0;
  /** @type {Column<Row> | undefined} */
  #sortColumn;
  #isDescending = false;
  /** @type {Set<string | number>} keys */
  #selected = new Set();

  /** @param {TableDefinition<Row>} definition */
  constructor(definition) {
    this.#definition = { pageRows: 25, empty: `No ${definition.noun}.`, ...definition };
  }

  /** @param {Row[]} all in the order that they have until the user sorts them */
  render(all) {
    const { noun, pageRows, empty } = this.#definition;
    const rows = this.#sorted(this.#matching(all));
    const selected = this.#selectedAmong(rows);
    if (all.length === 0) {
      return placeholder(empty);
    }
    const pageCount = Math.max(1, Math.ceil(rows.length / pageRows));
    this.#page = Math.min(this.#page, pageCount - 1);
    const first = this.#page * pageRows;
    const shown = rows.slice(first, first + pageRows);
    const range = `${number(first + 1)}–${number(first + shown.length)} of ${number(rows.length)}`;
    return html`<div class="table-tools">${this.#search()}${this.#sortMenu()}${this.#bulkTools(selected, rows)}${pageCount > 1 ? this.#pager(range, pageCount) : nothing}</div>
      ${shown.length > 0 ? this.#table(shown) : placeholder(`No ${noun} match the search.`)}`;
  }

  /** @param {Resource<Row[]>} resource */
  renderLoaded(resource) {
    return loaded(resource, (all) => this.render(all));
  }

  clearSelection() {
    this.#selected.clear();
  }

  /**
   * Rows that the search hides lose their selection, so that no action affects them unseen.
   *
   * @param {Row[]} rows
   */
  #selectedAmong(rows) {
    const { key } = this.#definition;
    const selected = rows.filter((row) => this.#selected.has(key(row)));
    this.#selected = new Set(selected.map(key));
    return selected;
  }

  /**
   * @param {Row[]} rows
   * @param {boolean} isSelected
   */
  #select(rows, isSelected) {
    for (const key of rows.map(this.#definition.key)) {
      if (!isSelected) {
        this.#selected.delete(key);
      } else if (this.#selected.size < SELECTED_MAX) {
        this.#selected.add(key);
      }
    }
    update();
  }

  /**
   * @param {Row[]} selected
   * @param {Row[]} rows all that match the search
   */
  #bulkTools(selected, rows) {
    const { bulk, noun } = this.#definition;
    if (!bulk || selected.length === 0) {
      return nothing;
    }
    const most = Math.min(rows.length, SELECTED_MAX);
    const selectAll = html`<button type="button" class="link" @click=${() => this.#select(rows, true)}>
      Select ${most < rows.length ? "the first" : "all"} ${number(most)}
    </button>`;
    return html`<div class="actions" role="group" aria-label="Selected ${noun}">
      <strong aria-live="polite">${number(selected.length)} selected${selected.length === SELECTED_MAX ? ", the limit" : ""}</strong>
      ${bulk.actions(selected)} ${selected.length < most ? selectAll : nothing}
      <button type="button" class="link" @click=${() => this.#select(rows, false)}>Clear</button>
    </div>`;
  }

  /**
   * @param {Row[]} rows
   * @param {string} name
   * @param {unknown} content
   */
  #withCheckbox(rows, name, content) {
    const isChecked = rows.every((row) => this.#selected.has(this.#definition.key(row)));
    /** @param {{ target: HTMLInputElement }} event */
    const onChange = ({ target }) => {
      target.checked = isChecked; // rendering decides, since the limit may refuse it
      this.#select(rows, !isChecked);
    };
    return html`<div class="selectable">
      <input type="checkbox" aria-label="Select ${name}" .checked=${isChecked} @change=${onChange}><div>${content}</div>
    </div>`;
  }

  /** @param {Row[]} rows */
  #matching(rows) {
    const { searchText } = this.#definition;
    const terms = this.#query.toLowerCase().split(/\s+/).filter(Boolean);
    if (!searchText || terms.length === 0) {
      return rows;
    }
    return rows.filter((row) => {
      const text = searchText(row).toLowerCase();
      return terms.every((term) => text.includes(term));
    });
  }

  /** @param {Row[]} rows */
  #sorted(rows) {
    const sortKey = this.#sortColumn?.sortKey;
    const sign = this.#isDescending ? -1 : 1;
    return sortKey ? rows.toSorted((a, b) => sign * compare(sortKey(a), sortKey(b))) : rows;
  }

  #search() {
    const { noun, searchText } = this.#definition;
    /** @param {{ target: HTMLInputElement }} event */
    const onInput = ({ target }) => {
      this.#query = target.value;
      this.#show(0);
    };
    const label = `Search ${noun}`;
    return searchText
      ? html`<input type="search" aria-label=${label} placeholder=${label} .value=${this.#query} @input=${onInput}>`
      : nothing;
  }

  /** For a phone, where the table has no headers. */
  #sortMenu() {
    const { noun, columns } = this.#definition;
    const orders = columns
      .filter(({ sortKey }) => sortKey)
      .flatMap((column) => [false, true].map((isDescending) => ({ column, isDescending })));
    /** @param {{ target: HTMLSelectElement }} event */
    const onChange = ({ target }) => {
      const order = orders[target.selectedIndex - 1];
      this.#sort(order?.column, order?.isDescending ?? false);
    };
    /** @param {(typeof orders)[number]} order */
    const option = ({ column, isDescending }) =>
      html`<option .selected=${column === this.#sortColumn && isDescending === this.#isDescending}>
        ${column.title}, ${isDescending ? "descending" : "ascending"}
      </option>`;
    return orders.length > 0
      ? html`<select class="sort" aria-label="Sort ${noun}" @change=${onChange}>
          <option>Sort by…</option>
          ${orders.map(option)}
        </select>`
      : nothing;
  }

  /**
   * @param {Column<Row> | undefined} column
   * @param {boolean} isDescending
   */
  #sort(column, isDescending) {
    this.#sortColumn = column;
    this.#isDescending = isDescending;
    this.#show(0);
  }

  /**
   * @param {string} range
   * @param {number} pageCount
   */
  #pager(range, pageCount) {
    /**
     * @param {string} text
     * @param {number} page
     */
    const button = (text, page) => {
      const exists = page >= 0 && page < pageCount;
      // A disabled button would lose the focus.
      return html`<button type="button" aria-disabled=${!exists} @click=${() => exists && this.#show(page)}>${text}</button>`;
    };
    return html`<div class="pager" role="group" aria-label="Pages of ${this.#definition.noun}">
      <span aria-live="polite">${range}</span>${button("Previous", this.#page - 1)}${button("Next", this.#page + 1)}
    </div>`;
  }

  /** @param {number} page */
  #show(page) {
    this.#page = page;
    update();
  }

  /** @param {Row[]} rows */
  #table(rows) {
    const { noun, columns, key, bulk } = this.#definition;
    /** @param {Row} row */
    const cells = (row) =>
      columns.map(({ title, kind, cell }, index) => {
        const content = bulk && index === 0 ? this.#withCheckbox([row], bulk.name(row), cell(row)) : cell(row);
        return html`<td class=${kind ?? nothing} data-title=${title}>${content}</td>`;
      });
    return html`<div class="table-frame">
      <table class="rows" aria-label=${noun}>
        <thead><tr>${columns.map((column, index) => this.#header(column, bulk && index === 0 ? rows : undefined))}</tr></thead>
        <tbody>${repeat(rows, key, (row) => html`<tr>${cells(row)}</tr>`)}</tbody>
      </table>
    </div>`;
  }

  /**
   * @param {Column<Row>} column
   * @param {Row[]} [rows] what its checkbox selects, if it has one
   */
  #header(column, rows) {
    const isSorted = column === this.#sortColumn;
    const order = this.#isDescending ? "descending" : "ascending";
    const sort = () => this.#sort(column, isSorted ? !this.#isDescending : column.kind === "number");
    const title = column.sortKey
      ? html`<button type="button" @click=${sort}>${column.title}</button>`
      : html`<span>${column.title}</span>`;
    return html`<th scope="col" class=${column.kind ?? nothing} aria-sort=${isSorted ? order : nothing}>
      ${rows ? this.#withCheckbox(rows, "this page", title) : title}
    </th>`;
  }
}

/**
 * Numbers by value, and text so that vm-2 comes before vm-10.
 *
 * @param {string | number} a
 * @param {string | number} b
 */
export function compare(a, b) {
  return typeof a === "number" && typeof b === "number" ? a - b : COLLATOR.compare(String(a), String(b));
}
