// The overview. Its filter, sort order and page are kept in the address, and applied by the controller.

import { workloadActions } from './actions.js';
import { leaderCard } from './leader.js';
import { $, api, now, open, refresh, session, setText } from './link.js';
import { children } from './morph.js';
import { pager, table } from './table.js';
import { KINDS, eventList, fullName, h, podState, sinceText, workloadAddress, workloadState } from './view.js';

const query = new URLSearchParams(location.search);

const WORKLOAD_COLUMNS = [
  { title: 'Name', sort: 'name', cell: (w) => [h('a', { class: 'open', href: workloadAddress(w) }, fullName(w)), lastError(w)] },
  { title: 'State', sort: 'state', style: 'badge', cell: workloadState },
  { title: 'Kind', sort: 'kind', cell: (w) => KINDS[w.type] ?? w.type },
  { title: 'Restarts', sort: '-restarts', style: 'num', cell: (w) => String(w.restarts) },
  { title: 'Changed', sort: '-changed', style: 'num', cell: (w) => sinceText(w.lastTransition, 'ago') }];
const ACTIONS = { title: 'Actions', style: 'end', cell: workloadActions };
const POD_COLUMNS = [
  { title: 'Name', sort: 'name', cell: fullName },
  { title: 'Status', sort: 'status', style: 'badge', cell: (p) => podState(p.status) },
  { title: 'Node', sort: 'node', cell: (p) => p.node || '–' },
  { title: 'Age', sort: 'age', style: 'num', cell: (p) => sinceText(p.createdAt, 'span') }];

function lastError(w) {
  if (w.lastError) return h('span', { class: w.healthy ? 'error past' : 'error' }, w.healthy ? `Last error: ${w.lastError}` : w.lastError);
  return w.details.reason && w.details.reason !== w.phase ? h('span', { class: 'note' }, w.details.reason) : '';
}

function draw({ counts, workloads, pods, events }, summary) {
  const filter = query.get('filter');
  const unhealthy = counts.workloads - counts.healthy;
  document.title = `Workloads${unhealthy ? ` (${unhealthy} unhealthy)` : ''} · ${summary.controller.id} · Highlander`;
  children($('leader'), [leaderCard(summary)]);
  $('tally').textContent = counts.workloads ? `${counts.healthy.toLocaleString('en')} of ${counts.workloads.toLocaleString('en')} healthy` : '';
  children($('workloads'), [
    table(session.role === 'operate' ? [...WORKLOAD_COLUMNS, ACTIONS] : WORKLOAD_COLUMNS, workloads.rows, {
      caption: 'Workloads', key: workloadAddress, sort: query.get('sort') || 'state',
      empty: filter && counts.workloads ? `No workload matches “${filter}”.`
        : 'No workloads yet. Add one under “workloads” in the config file, or apply a WorkloadProcess with kubectl.' }),
    pager(workloads, 'workloads')]);
  setText('pods-tally', counts.pods ? counts.pods.toLocaleString('en') : '');
  children($('pods'), [
    table(POD_COLUMNS, pods.rows, { caption: 'Pods', key: (p) => `${p.namespace}/${p.name}`, sort: query.get('podSort') || 'name',
      empty: filter && counts.pods ? `No pod matches “${filter}”.` : 'No pods.' }),
    pager(pods, 'pods')]);
  children($('events'), [eventList(events, now(), filter ? `No recent event matches “${filter}”.` : 'No events yet.')]);
}

function change(parameters) {
  for (const [name, value] of Object.entries(parameters)) {
    if (value) query.set(name, value);
    else query.delete(name);
  }
  history.replaceState(null, '', String(query) ? `?${query}` : location.pathname);
  refresh();
}

for (const [id, sortName, pageName] of [['workloads', 'sort', 'page'], ['pods', 'podSort', 'podPage']]) {
  $(id).addEventListener('click', (event) => {
    const { sort, page } = event.target.closest('button')?.dataset ?? {};
    if (sort) change({ [sortName]: sort, [pageName]: '' });
    if (page) change({ [pageName]: page });
  });
}

let typing = 0;
$('filter').value = query.get('filter') ?? '';
$('filter').addEventListener('input', () => {
  clearTimeout(typing);
  typing = setTimeout(() => change({ filter: $('filter').value.trim(), page: '', podPage: '' }), 150);
});
open({ load: () => api(`/api/overview?${query}`), draw });
