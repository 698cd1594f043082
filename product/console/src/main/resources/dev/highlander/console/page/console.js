// The overview. Its filters, sort order and page are kept in the address, and applied by the controller.

import { workloadMenu } from './actions.js';
import { healthCard, unhealthyOf } from './health.js';
import { $, api, now, open, refresh, session, setAddress, setText, showTopOf, toast } from './link.js';
import { children } from './morph.js';
import { followRuns, recentRuns } from './runs.js';
import { pager, table } from './table.js';
import { badge, causeAndRemedy, duration, eventList, fullName, h, kindOf, layout, machine, podState, sinceText, verdict, withCode, withLocalTimes, workloadAddress, workloadState } from './view.js';

const query = new URLSearchParams(location.search);
/** The parameters that have a menu, whose id is the parameter's name. */
const MENUS = ['health', 'kind', 'namespace', 'guard'];
const NO_FILTER = Object.fromEntries(['filter', ...MENUS].map((name) => [name, '']));

/** A column with `applies` is shown only if it applies to a row of the page. */
const WORKLOAD_COLUMNS = [
  { title: 'Name', sort: 'name', cell: (w) => [h('a', { class: 'open', href: workloadAddress(w) }, fullName(w)), reason(w), suspendedBy(w), copiesLink(w)] },
  { title: 'State', sort: 'state', style: 'badge', cell: (w) => [workloadState(w), w.details.paused ? [' ', badge('care', 'Paused')] : ''] },
  { title: 'Kind', sort: 'kind', cell: (w) => [kindOf(w), w.details.injected ? h('span', { class: 'note' }, ' injected') : ''] },
  { title: 'Schedule', style: 'full', applies: (w) => w.type === 'cronjob', cell: (w) => (w.type === 'cronjob' ? schedule(w.details) : '') },
  { title: 'Runs', style: 'full', applies: (w) => w.type === 'cronjob', cell: (w) => (w.type === 'cronjob' ? recentRuns(w) : '') },
  { title: 'Guard and node loss', style: 'full', applies: (w) => w.details.guarded, cell: (w) => [guard(w), h('span', { class: 'note' }, verdict(w.details.verdict))] },
  { title: 'Restarts', sort: '-restarts', style: 'num', cell: (w) => String(w.restarts) },
  { title: 'Changed', sort: '-changed', style: 'num', cell: (w) => sinceText(w.lastTransition, 'ago') },
  { title: 'Actions', style: 'end', applies: () => session.role === 'operate', cell: workloadMenu }];
const POD_COLUMNS = [
  { title: 'Name', sort: 'name', cell: fullName },
  { title: 'Status', sort: 'status', style: 'badge', cell: (p) => podState(p.status) },
  { title: 'Node', sort: 'node', cell: (p) => p.node || '–' },
  { title: 'Age', sort: 'age', style: 'num', cell: (p) => sinceText(p.createdAt, 'span') }];

const reason = (w) => (!w.lastError && w.details.reason && w.details.reason !== w.phase ? h('span', { class: 'note' }, w.details.reason) : '');
const suspendedBy = ({ details: d }) => (d.suspendedBy ? h('span', { class: 'note author' }, `suspended by ${d.suspendedBy}`) : '');

const copiesLink = (w) => (w.details.copyOf ? h('a', { class: 'note', href: workloadAddress({ ...w, name: w.details.copyOf }) }, `all copies of ${w.details.copyOf}`) : '');

function schedule({ schedule: text, suspend, nextScheduleTime }) {
  if (text === '@manual') return 'on demand';
  const next = nextScheduleTime ? ['next\u00a0', sinceText(nextScheduleTime, 'in')] : '';
  return [text ? h('code', { class: 'name' }, text) : 'not scheduled', ' ', h('span', { class: 'note' }, suspend ? 'suspended' : next)];
}

/** The texts that are too long for a column. */
function messages({ lastError, healthy, details: { verdict: risk } }) {
  const lines = [
    lastError && h('span', { class: healthy ? 'error past' : 'error' }, healthy ? 'Last error: ' : '', withCode(lastError).map((part) => (typeof part === 'string' ? withLocalTimes(part) : part))),
    risk?.cause && h('span', { class: 'note' }, `If its ${machine()} is lost: `, causeAndRemedy(risk))].filter(Boolean);
  return lines.length ? lines : '';
}

/** Each replica of a persistent set has a holder of its own. */
function guard({ type, phase, recent, details: d }) {
  if (!d.guarded) return h('span', { class: 'note' }, 'unguarded');
  if (layout.hostOnly) return [d.verdict?.nodes.length ? `on ${d.verdict.nodes.join(', ')}` : 'guarded', recent === 'failover' ? [', failed over ', sinceText(d.lastFailoverTime, 'ago')] : ''];
  const holders = (d.holder ?? '').split(',').filter(Boolean);
  const idle = type === 'cronjob' || ['Suspended', 'Completed'].includes(phase);
  const standbys = d.standbys ? `${d.standbys} standby${d.standbys === 1 ? '' : 's'}` : 'no standby';
  const failover = recent === 'failover';
  return [
    holders.length ? h('span', { class: 'name', title: `Holder: ${holders.join(', ')}` }, holders[0]) : badge(idle ? '' : 'care', 'no holder'),
    h('span', { class: 'note' }, holders.length > 1 ? ` and ${holders.length - 1} more · ` : ' ', `guarded · ${standbys}`),
    d.verdict?.nodes.length ? h('span', { class: 'note' }, ` on ${d.verdict.nodes.join(', ')}`) : '',
    recent ? h('span', { class: failover ? 'note failover' : 'note' }, failover ? ' failed over ' : d.lastFailoverCause === 'drill' ? ' drill ' : ' handed over ', sinceText(d.lastFailoverTime, 'ago'),
      h('span', { class: 'why' }, d.lastFailoverOutage ? ` ready again after ${d.lastFailoverOutage},` : '',
        failover ? ` ${d.lastFailoverCause},` : '', ` gap ${duration(d.lastFailoverGapMillis)}`)) : ''];
}

async function load() {
  try {
    return await api(`/api/overview?${query}`);
  } catch (error) {
    if (error.status !== 400) throw error;
    // A mistyped address would otherwise leave no page from which to correct it.
    const name = error.message.split(':')[0];
    if (!query.has(name)) throw error;
    toast(`Ignored in the address: ${error.message}`, true);
    remember({ [name]: '' });
    return load();
  }
}

function draw({ counts: counted, starting, namespaces, workloads, pods, events, orphanedPauses }, summary) {
  const counts = { ...counted, starting };
  const named = query.get('filter') || query.get('namespace');
  const filtered = Object.keys(NO_FILTER).some((name) => query.get(name));
  const unhealthy = unhealthyOf(counts);
  document.title = `Workloads${unhealthy ? ` (${unhealthy} unhealthy)` : ''} · ${summary.controller.id} · Highlander`;
  children($('summary'), [healthCard(counts, summary, query, orphanedPauses)]);
  children($('namespace'), [h('option', { value: '' }, 'All namespaces'),
    ...[...new Set([...namespaces, query.get('namespace')].filter(Boolean))].map((name) => h('option', { value: name, 'data-key': name }, name))]);
  for (const name of MENUS) if ($(name).value !== (query.get(name) ?? '')) $(name).value = query.get(name) ?? '';
  $('guard').hidden = !counts.guarded && !query.get('guard');
  $('namespace').hidden = layout.oneNamespace && !query.get('namespace');
  $('clear').hidden = !filtered;
  $('tally').textContent = `${filtered ? `${workloads.matches.toLocaleString('en')} of ` : ''}${counts.workloads.toLocaleString('en')}`;
  children($('workloads'), [
    table(WORKLOAD_COLUMNS.filter(({ applies }) => !applies || workloads.rows.some(applies)), workloads.rows, {
      caption: 'Workloads', key: workloadAddress, below: messages, sort: query.get('sort') || 'state',
      empty: counts.workloads ? 'No workload matches the filters.'
        : `No workloads yet. Add one under “workloads” in the config file${layout.hostOnly ? '' : ', or apply a WorkloadProcess with kubectl'}.` }),
    pager(workloads, 'workloads')]);
  followRuns(workloads.rows);
  setText('pods-tally', counts.pods ? counts.pods.toLocaleString('en') : '');
  children($('pods'), [
    table(POD_COLUMNS, pods.rows, { caption: 'Pods', key: (p) => `${p.namespace}/${p.name}`, sort: query.get('podSort') || 'name',
      empty: named && counts.pods ? 'No pod matches the filters.' : 'No pods.' }),
    pager(pods, 'pods')]);
  const none = named ? 'No recent event matches the filters.' : 'No events yet.';
  children($('events'), [eventList(events.filter((e) => e.own), now(), none)]);
  children($('pod-events'), [eventList(events.filter((e) => !e.own), now(), none, 'Pod events')]);
}

function remember(parameters) {
  for (const [name, value] of Object.entries(parameters)) {
    if (value) query.set(name, value);
    else query.delete(name);
  }
  setAddress(parameters);
}

function change(parameters) {
  remember(parameters);
  refresh();
}

const filterBy = (parameters) => change({ ...parameters, page: '', podPage: '' });

for (const [id, sortName, pageName] of [['workloads', 'sort', 'page'], ['pods', 'podSort', 'podPage']]) {
  $(id).addEventListener('click', (event) => {
    const { sort, page } = event.target.closest('button')?.dataset ?? {};
    if (sort) change({ [sortName]: sort, [pageName]: '' });
    if (!page) return;
    change({ [pageName]: page });
    showTopOf($(id));
  });
}

let typing = 0;
$('filter').value = query.get('filter') ?? '';
$('filter').addEventListener('input', () => {
  clearTimeout(typing);
  typing = setTimeout(() => filterBy({ filter: $('filter').value.trim() }), 150);
});
for (const name of MENUS) $(name).addEventListener('change', () => filterBy({ [name]: $(name).value }));
$('summary').addEventListener('click', (event) => {
  const { name, value } = event.target.closest('button')?.dataset ?? {};
  if (!name) return;
  // The counts cover all workloads, so the other filters are cleared.
  $('filter').value = '';
  filterBy({ ...NO_FILTER, [name]: query.get(name) === value ? '' : value });
});
$('clear').addEventListener('click', () => {
  $('filter').value = '';
  $('filter').focus();
  filterBy(NO_FILTER);
});
open({ load, draw });
