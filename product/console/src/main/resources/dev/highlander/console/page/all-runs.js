// The runs of all cron jobs. The filters are kept in the address, and applied by the controller.

import { $, api, now, open, refresh, setAddress, showTopOf } from './link.js';
import { children } from './morph.js';
import { authorColumn, runBadge, runDuration, runParameters, runStart, serverColumn } from './runs.js';
import { pager, table } from './table.js';
import { fullName, h, trouble, withLocalTimes, workloadAddress } from './view.js';

const PAGE_SIZE = 50;
const DEFAULT_HOURS = 24;
/** A search reads every job's history, so it is repeated only after this time, and after twenty times its own duration. */
const VALIDITY = 5000;
const TIMEOUT = 60000;
/** The counts that filter the list, by their value of the parameter `result`. */
const GROUPS = {
  succeeded: { label: 'succeeded', tone: 'good', results: ['Succeeded'] },
  failed: { label: 'failed', tone: 'bad', results: ['Failed', 'TimedOut', 'Interrupted'] },
  'running,waiting': { label: 'active', tone: 'care', results: ['Running', 'Waiting'] },
  stopped: { label: 'stopped', tone: '', results: ['Stopped'] },
};

const jobOf = (run) => ({ type: 'cronjob', namespace: run.namespace, name: run.workload });
const addressOf = (run) => `${workloadAddress(jobOf(run))}?${new URLSearchParams({ run: run.name })}`;
const COLUMNS = [
  { title: 'Job', cell: (run) => [h('a', { class: 'open', href: addressOf(run), title: `Run ${run.name}` }, fullName(jobOf(run))), runParameters(run)] },
  { title: 'Result', style: 'badge', cell: runBadge },
  { title: 'Started', cell: (run) => [runStart(run), run.scheduledAt ? '' : ' manually'] },
  { title: 'Duration', style: 'num', cell: runDuration },
  { title: 'Attempts', style: 'num', cell: (run) => String(run.attemptCount ?? 0) },
  { title: 'Cause', style: 'full', cell: (run) => withLocalTimes(run.message ?? '') }];

const query = new URLSearchParams(location.search);
let page = parseInt(query.get('page'), 10) || 1;
let last = null;
query.delete('page'); // the rest are the filters

async function load() {
  const filters = String(query);
  if (last?.filters === filters && performance.now() < last.validUntil) return last;
  const search = new URLSearchParams({ result: query.get('result') ?? '', filter: query.get('filter') ?? '' });
  if (query.get('hours') !== 'all') search.set('since', new Date(now() - (query.get('hours') || DEFAULT_HOURS) * 3600000).toISOString());
  const started = performance.now();
  const found = await api(`/api/runs?${search}`, {}, TIMEOUT);
  last = { ...found, filters, validUntil: started + Math.max(VALIDITY, 20 * (performance.now() - started)) };
  return last;
}

const number = (n) => n.toLocaleString('en');

function summary({ counts, problems }) {
  const sum = (results) => results.reduce((total, result) => total + (counts[result] ?? 0), 0);
  const total = sum(Object.keys(counts));
  const failed = sum(GROUPS.failed.results);
  const period = $('hours').selectedOptions[0].text.toLowerCase();
  return h('section', { class: `leader health ${failed ? 'bad' : ''}`, 'aria-labelledby': 'summary-title' },
    h('h1', { id: 'summary-title', 'aria-live': 'polite' }, `${number(total)} ${total === 1 ? 'run' : 'runs'} in ${period}`, failed ? `; ${number(failed)} failed` : ''),
    h('p', { class: 'leader-line' }, 'Each job keeps its last 100 runs, and its last five failures.'),
    h('div', { class: 'counts', role: 'group', 'aria-label': 'Counts that filter the runs' },
      Object.entries(GROUPS).map(([value, { label, tone, results }]) => h('button',
        { class: `count ${sum(results) ? tone : ''}`, type: 'button', 'data-value': value, 'aria-pressed': String(query.get('result') === value) },
        h('b', {}, number(sum(results))), ' ', label))),
    problems.length ? trouble(['These histories cannot be read:', ...problems].join('\n')) : '');
}

function draw(found) {
  const { runs, matches } = found;
  page = Math.max(1, Math.min(page, Math.ceil(runs.length / PAGE_SIZE)));
  document.title = 'Runs · Highlander';
  children($('summary'), [summary(found)]);
  $('tally').textContent = matches > runs.length ? `the newest ${number(runs.length)} of ${number(matches)}` : number(matches);
  children($('runs'), [
    table(COLUMNS.toSpliced(3, 0, ...authorColumn(runs), ...serverColumn(runs)), runs.slice((page - 1) * PAGE_SIZE, page * PAGE_SIZE),
      { caption: 'Runs, newest first', empty: 'No run matches the filters.', key: (run) => addressOf(run) + run.startedAt }),
    pager({ page, pageSize: PAGE_SIZE, matches: runs.length }, 'runs')]);
}

function filterBy(name, value) {
  if (value) query.set(name, value);
  else query.delete(name);
  setAddress({ [name]: value, page: '' });
  page = 1;
  refresh();
}

// A mistyped address would otherwise leave no page from which to correct it.
function ignore(name) {
  query.delete(name);
  setAddress({ [name]: '' });
}
if (!Object.hasOwn(GROUPS, query.get('result'))) ignore('result');
if (![...$('hours').options].some((option) => option.value === query.get('hours'))) ignore('hours');

let typing = 0;
for (const name of ['hours', 'filter']) $(name).value = query.get(name) ?? '';
$('hours').addEventListener('change', () => filterBy('hours', $('hours').value));
$('filter').addEventListener('input', () => {
  clearTimeout(typing);
  typing = setTimeout(() => filterBy('filter', $('filter').value.trim()), 400);
});
$('summary').addEventListener('click', (event) => {
  const value = event.target.closest('button')?.dataset.value;
  if (value) filterBy('result', query.get('result') === value ? '' : value);
});
$('runs').addEventListener('click', (event) => {
  const chosen = event.target.closest('button')?.dataset.page;
  if (!chosen) return;
  page = Number(chosen);
  setAddress({ page: page > 1 && page });
  showTopOf($('runs'));
  refresh();
});
open({ load, draw });
