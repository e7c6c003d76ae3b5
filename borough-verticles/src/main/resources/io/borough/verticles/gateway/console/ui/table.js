// Tables, and the links between the pages of a list.
import { address, reload } from './address.js';
import { h } from './dom.js';

/** The most items that a page shows of a list. */
export const PAGE_SIZE = 50;

/**
 * Returns a table, whose rows become blocks on a narrow screen.
 *
 * @param columns each `[title, item => content]`; the first names the row
 * @param keyOf names an item, so that an update never moves the focus to the controls of another item
 */
export function table(label, columns, items, keyOf = () => null) {
  return h('table', { 'aria-label': label },
    h('thead', {}, h('tr', {}, columns.map(([title]) => h('th', { scope: 'col' }, title)))),
    h('tbody', {}, items.map(item => h('tr', { 'data-key': keyOf(item) }, columns.map(([title, content], i) =>
      h(i === 0 ? 'th' : 'td', { scope: i === 0 && 'row', 'data-label': title }, content(item)))))));
}

/**
 * Returns the links to the first and the next page of a list, and a button that reads this page again.
 *
 * @param next where the next page begins, or null on the last page
 * @param parameter the parameter of the address that says where a page begins
 */
export function pager(page, next, { parameter = 'after', refreshes = true } = {}) {
  const to = (start, label, rel) => h('a', {
    id: `${rel}-${parameter}`, class: 'button', rel, href: address(page.path, { ...page.query, [parameter]: start }),
  }, label);
  return h('div', { class: 'actions pager' },
    page.query[parameter] !== undefined && to(null, 'First page', 'first'),
    next !== null && to(next, 'Next page', 'next'),
    refreshes && h('button', { id: `refresh-${parameter}`, type: 'button', onclick: reload }, 'Refresh'));
}
