// The page of a process with copies, at the address of their common name.
import { copiesActions, workloadMenu } from './actions.js';
import { session } from './link.js';
import { table } from './table.js';
import { fullName, h, sinceText, withLocalTimes, workloadAddress, workloadState } from './view.js';

const COLUMNS = [
  { title: 'Name', cell: (copy) => h('a', { class: 'open', href: workloadAddress(copy) }, fullName(copy)) },
  { title: 'State', style: 'badge', cell: workloadState },
  { title: 'Server', cell: (copy) => copy.details.server ?? '–' },
  { title: 'Message', style: 'full', cell: (copy) => withLocalTimes([copy.cause.message || copy.lastError, copy.details.note].filter(Boolean).join('; ')) },
  { title: 'Restarts', style: 'num', cell: (copy) => String(copy.restarts) },
  { title: 'Changed', style: 'num', cell: (copy) => sinceText(copy.lastTransition, 'ago') }];
const ACTIONS = { title: 'Actions', style: 'end', cell: workloadMenu };

export function copiesSummary(copies) {
  const suspended = copies.filter((copy) => copy.phase === 'Suspended').length;
  const healthy = copies.filter((copy) => copy.healthy && copy.phase !== 'Suspended').length;
  return `${healthy} of ${copies.length} copies ${healthy === 1 ? 'is' : 'are'} healthy${suspended ? `, and ${suspended} suspended` : ''}`;
}

/** process: { type, namespace, name } */
export function copiesCard(process, copies) {
  const tone = copies.some((copy) => !copy.healthy) ? 'care' : copies.every((copy) => copy.phase === 'Suspended') ? '' : 'good';
  return h('section', { class: 'leader', 'aria-labelledby': 'name' },
    h('p', { class: 'eyebrow' }, 'process with copies'),
    h('h1', { id: 'name' }, fullName(process)),
    h('div', { class: 'aside' }, copiesActions(process, copies)),
    h('p', { class: `cause ${tone}`, id: 'cause', role: 'status', 'data-claim': 'The state is unknown.' }, `${copiesSummary(copies)}.`));
}

export const copiesTable = (copies) => table(session.role === 'operate' ? [...COLUMNS, ACTIONS] : COLUMNS, copies, { caption: 'Copies', key: workloadAddress });
