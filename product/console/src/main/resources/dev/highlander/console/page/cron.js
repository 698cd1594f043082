// The panel of a cron job's page: its schedule, a chart of durations, and its runs. An opened run shows its attempts and their output.

import { stopRun } from './actions.js';
import { $, addressed, ages, now, request, setAddress } from './link.js';
import { children } from './morph.js';
import { authorColumn, followRuns, historyOf, isActive, runBadge, runDuration, runLength, runParameters, runStart, runSummary, runTone, serverColumn } from './runs.js';
import { pager, table } from './table.js';
import { duration, fact, h, plainLog, problem, sinceText, svg, timestamp, withLocalTimes, workloadAddress } from './view.js';

const PAGE_SIZE = 10;
const HISTORY_INTERVAL = 1000;
const OUTPUT_INTERVAL = 2000;
const OUTPUT_LINES = 500;
/** The chart has room for at least this many bars, so that a few runs do not fill its width. */
const MIN_BARS = 40;

let workload = null;
let page = parseInt(addressed('page'), 10) || 1;
/** The opened run: { name, attempt: the number that was chosen, if any, and the state of its output }. */
let opened = addressed('run') ? { name: addressed('run'), attempt: parseInt(addressed('attempt'), 10) || undefined } : null;
/** Whether the run that the address names has yet to be brought into view. */
let arriving = Boolean(opened);

/** Called after each poll of the page, with the workload's detail. */
export function followCron(w) {
  workload = w;
  followRuns([w], HISTORY_INTERVAL);
  if (arriving && !addressed('page')) page = pageOf(opened.name);
  draw();
}

const pageOf = (name) => Math.floor(allRuns().findIndex((run) => run.name === name) / PAGE_SIZE) + 1;

/** The page of an opened run is left out of the address, because it changes with each later run. */
function remember() {
  setAddress({ run: opened?.name, attempt: opened?.attempt, page: page !== (opened ? pageOf(opened.name) : 1) && page });
}

/** A reload or Back restores the reader's own position instead. */
function showOpenedRun() {
  const target = $('cron').querySelector('#unknown-run, tr:has([aria-expanded=true])');
  if (history.state?.scrollY) scrollTo(0, history.state.scrollY);
  else target?.scrollIntoView({ block: 'start' });
}

/** Without a history, the Jobs that still exist. */
const allRuns = () => historyOf(workload).runs
  ?? workload.cron.runs.map((job) => ({ ...job, name: job.job, result: job.outcome, attemptCount: job.attempts, attempts: [] }));

function draw() {
  const runs = allRuns();
  const history = historyOf(workload);
  const run = runs.find((each) => each.name === opened?.name);
  page = Math.max(1, Math.min(page, Math.ceil(runs.length / PAGE_SIZE)));
  const name = (run) => h('span', { class: 'name' }, run.name);
  children($('cron'), [
    ...schedule(workload.cron),
    history.problem ? h('p', { class: 'empty' }, `Only the latest runs are listed, because the history cannot be read: ${history.problem}`) : '',
    opened && history.runs && !run ? h('p', { class: 'cause care', id: 'unknown-run' }, `The history has no run called ${opened.name}.`) : '',
    chart(runs),
    table([
      { title: 'Run', cell: (run) => [history.runs ? h('button', { class: 'pick', type: 'button', 'data-run': run.name, 'aria-expanded': String(opened?.name === run.name) }, name(run))
        : name(run), runParameters(run), isActive(run) ? h('span', { class: 'note' }, withLocalTimes(run.message ?? '')) : problem(run.message)] },
      { title: 'Result', style: 'badge', cell: runBadge },
      { title: 'Scheduled', cell: (run) => (run.scheduledAt ? timestamp(run.scheduledAt) : 'manually') },
      { title: 'Started', cell: runStart },
      ...authorColumn(runs),
      ...serverColumn(runs),
      { title: 'Attempts', style: 'num', cell: (run) => String(run.attemptCount ?? 0) },
      { title: 'Duration', style: 'num', cell: runDuration },
      { title: 'Actions', style: 'end', cell: (run) => (isActive(run) && !workload.details.injected ? stopRun(workload, run.name) : '') }],
    runs.slice((page - 1) * PAGE_SIZE, page * PAGE_SIZE),
    { caption: 'Runs, newest first', empty: 'No runs yet.', key: (run) => run.name, below: (run) => (opened?.name === run.name ? attempts(run) : '') }),
    pager({ page, pageSize: PAGE_SIZE, matches: runs.length }, 'runs')]);
  ages();
  if (run) loadOutput(run, opened);
  if (arriving && history.runs) {
    arriving = false;
    requestAnimationFrame(showOpenedRun); // after the rest of the page has been drawn
  }
}

function schedule({ schedule: text, timeZone, suspended, next, backlog }) {
  return [
    h('dl', { class: 'facts' },
      fact('Schedule', h('code', {}, text), { more: timeZone }),
      next ? fact('Next run', sinceText(next, 'in'), { more: [timestamp(next), ` in your time zone, ${Intl.DateTimeFormat().resolvedOptions().timeZone}`] })
        : fact('Next run', text === '@manual' ? 'on demand' : suspended ? 'suspended' : 'none'),
      fact('Last success', sinceText(workload.details.lastSuccessTime, 'ago'))),
    backlog ? h('p', { class: `cause ${backlog.failures.length ? 'bad' : ''}`, id: 'backlog' }, `Backlog: ${backlog.summary}`,
      backlog.next ? ['. Next: ', timestamp(backlog.next)] : '') : '',
    backlog?.failures.length ? table([
      { title: 'Failed time', cell: (failure) => timestamp(failure.scheduledAt) },
      { title: 'Run', cell: (failure) => [h('span', { class: 'name' }, failure.job), problem(failure.message)] }],
    backlog.failures, { caption: 'Past times that failed', key: (failure) => failure.scheduledAt }) : ''];
}

function chart(runs) {
  const bars = runs.map((run) => ({ run, millis: run.result === 'Running' ? now() - Date.parse(run.startedAt) : runLength(run) }))
    .filter((bar) => bar.millis >= 0).reverse();
  if (bars.length === 0) return '';
  const longest = Math.max(1000, ...bars.map((bar) => bar.millis));
  const width = 100 / Math.max(MIN_BARS, bars.length);
  return h('div', { class: 'durations', role: 'img', 'aria-label': 'Chart of the durations in the table below' },
    h('p', { class: 'note scale' }, h('span', {}, duration(longest)), h('span', {}, '0')),
    svg('svg', {}, bars.map(({ run, millis }, index) => {
      const height = Math.max(4, 100 * millis / longest);
      return svg('rect', { class: `run ${runTone(run)}`, 'data-run': run.name, x: `${index * width}%`, width: `${0.8 * width}%`, y: `${100 - height}%`, height: `${height}%`, rx: 2 },
        svg('title', {}, runSummary(run)));
    })),
    h('p', { class: 'note' }, 'Duration of each run since ', timestamp(bars[0].run.startedAt)));
}

/** The first attempts of a run may no longer be listed. */
const numbered = ({ attempts: listed = [], attemptCount }) => listed.map((attempt, index) => ({ ...attempt, number: attemptCount - listed.length + index + 1 }));

function attempts(run) {
  const chosen = opened.attempt ?? run.attemptCount;
  return h('div', { class: 'exit' },
    h('ol', { class: 'attempts' }, numbered(run).map((attempt) => h('li', {},
      h('button', { class: 'act', type: 'button', 'data-attempt': attempt.number, 'aria-pressed': String(attempt.number === chosen) }, `Attempt ${attempt.number}`),
      runBadge(attempt), h('span', { class: 'note' }, runStart(attempt), ' · ', runDuration(attempt), attempt.server ? ` · ${attempt.server}` : '', attempt.message ? ` · ${attempt.message}` : '')))),
    opened.text && workload.hostProgram ? wholeLogLink(run, numbered(run).find((attempt) => attempt.number === chosen)) : '',
    opened.text ? h('pre', { class: 'text', tabindex: 0, role: 'group', 'aria-label': 'Output of the attempt' }, opened.text) : h('p', { class: 'note' }, opened.note ?? 'Loading…'));
}

function wholeLogLink(run, attempt) {
  const query = new URLSearchParams({ run: run.name, ...attempt && { attempt: attempt.id } });
  return h('p', { class: 'note' }, `The last ${OUTPUT_LINES} lines. `, h('a', { href: `${workloadAddress(workload)}/logs?${query}` }, 'Whole log'));
}

/** Reads the output again while the run is active, and once more when it has ended. */
async function loadOutput(run, state) {
  if (state.complete || performance.now() < state.dueAt) return;
  state.dueAt = Infinity;
  const query = new URLSearchParams({ namespace: workload.namespace, kind: workload.type, run: run.name, tail: OUTPUT_LINES });
  if (state.attempt) query.set('attempt', state.attempt);
  try {
    const { text } = await request(`/api/logs/${encodeURIComponent(workload.name)}?${query}`);
    Object.assign(state, { text: plainLog(text), note: 'It has printed nothing.', complete: !isActive(run) });
  } catch (error) {
    Object.assign(state, { text: '', note: `No output: ${error.message}`, complete: !isActive(run) && error.status === 409 });
  }
  state.dueAt = performance.now() + OUTPUT_INTERVAL;
  draw();
}

$('cron').addEventListener('click', (event) => {
  const clicked = event.target.closest('[data-run], [data-attempt], [data-page]')?.dataset;
  if (!clicked) return;
  if (clicked.page) page = Number(clicked.page);
  if (clicked.attempt) opened = { name: opened.name, attempt: Number(clicked.attempt) };
  if (clicked.run) {
    opened = opened?.name === clicked.run ? null : { name: clicked.run };
    page = pageOf(clicked.run);
  }
  arriving = false;
  remember();
  draw();
  if (clicked.run) $('cron').querySelector('.below')?.scrollIntoView({ block: 'nearest' });
});
