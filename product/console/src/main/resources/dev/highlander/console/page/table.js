// Tables, with sortable columns and paging where a page asks for them.

import { h } from './view.js';

/**
 * A table, or a note if it has no rows. On a phone each row becomes a card.
 * columns: [{ title, cell(row), sort: its sort key, with "-" in front if it starts descending, style: "num", "badge", "end" or "full" }]
 * options: { caption, empty: the note, key(row), rowStyle(row), below(row): what spans all columns under it, sort: the present sort key }
 */
export function table(columns, rows, { caption, empty, key, rowStyle, below, sort }) {
  if (rows.length === 0) return h('p', { class: 'empty' }, empty);
  return h('table', { class: sort ? 'rows cards sortable' : 'rows cards' },
    h('caption', { class: 'unseen' }, caption),
    h('thead', {}, h('tr', {}, columns.map((column) => heading(column, sort)))),
    h('tbody', {}, rows.map((row) => {
      const more = below?.(row);
      return [
        h('tr', { 'data-key': key?.(row), class: rowStyle?.(row) },
          columns.map((column) => h('td', { class: column.style, 'data-label': column.title }, column.cell(row)))),
        more ? h('tr', { 'data-key': `${key(row)} below`, class: 'below' }, h('td', { colspan: columns.length }, more)) : ''];
    })));
}

function heading({ title, style, sort }, present) {
  if (!sort) return h('th', { 'data-key': title, scope: 'col', class: style }, style === 'end' ? h('span', { class: 'unseen' }, title) : title);
  const key = sort.replace(/^-/, '');
  const direction = present === key ? 'ascending' : present === `-${key}` ? 'descending' : undefined;
  const next = { ascending: `-${key}`, descending: key }[direction] ?? sort;
  return h('th', { 'data-key': title, scope: 'col', class: style, 'aria-sort': direction }, h('button', { class: 'sort', type: 'button', 'data-sort': next }, title));
}

/** Buttons that turn the pages of a list; nothing if it has only one. */
export function pager({ page, pageSize, matches }, what) {
  const last = Math.ceil(matches / pageSize);
  if (last <= 1) return '';
  // Not "disabled", which would drop the keyboard's focus on reaching the last page.
  const turn = (label, to) => h('button', { class: 'act', type: 'button', 'data-page': to, 'aria-disabled': String(to === page) }, label);
  const count = (n) => n.toLocaleString('en');
  return h('nav', { class: 'pager', 'aria-label': `Pages of ${what}` },
    h('p', { class: 'tally' }, pageSize === 1 ? `Page ${count(page)} of ${count(last)}` : `${count((page - 1) * pageSize + 1)}–${count(Math.min(page * pageSize, matches))} of ${count(matches)}`),
    turn('First', 1), turn('Previous', Math.max(1, page - 1)), turn('Next', Math.min(last, page + 1)), turn('Last', last));
}
