// The histories of cron jobs. The controller reads each from the API server, so a page asks only after the job has changed, and for one at a time.

import { RequestError, api, refresh } from './link.js';
import { badge, duration, h, sinceText, timestamp, workloadAddress } from './view.js';

const STRIP_LENGTH = 12;
/** The least time between two reads for a row of the overview, and after a failed read. */
const SLOW_INTERVAL = 10000;
const TONES = { Succeeded: 'good', Running: 'care', Waiting: 'care', Failed: 'bad', TimedOut: 'bad', Interrupted: 'bad' };

/** By a workload's address: { version, readAt, runs, problem }. */
const histories = new Map();
let reading = false;

export const runTone = ({ result }) => TONES[result] ?? '';
export const runParameters = (run) => Object.entries(run.parameters ?? {})
  .map(([name, value]) => h('span', { class: 'note parameter' }, `${name}=${value}`));
/** The column of who started and who stopped each run; none if no run has an author. */
export const authorColumn = (runs) => (runs.some((run) => run.startedBy || run.stoppedBy) ? [{ title: 'By', cell: authors }] : []);
const authors = ({ startedBy, stoppedBy }) => [h('span', { class: 'author' }, startedBy || (stoppedBy ? '' : '–')),
  stoppedBy ? h('span', { class: 'note author' }, `stopped by ${stoppedBy}`) : ''];
/** The column of the server of each run's last attempt; none for runs of containers. */
export const serverColumn = (runs) => (runs.some(serverOf) ? [{ title: 'Server', cell: (run) => serverOf(run) ?? '–' }] : []);
const serverOf = (run) => run.attempts?.at(-1)?.server;
export const runBadge = (run) => {
  const state = badge(runTone(run), run.result);
  if (!isActive(run)) state.dataset.final = ''; // it stays true while the controller does not respond
  return state;
};
export const isActive = ({ result }) => result === 'Running' || result === 'Waiting';
/** Milliseconds; NaN unless both ends are known. The end has whole seconds, so it can precede the start of a quick run. */
export const runLength = (run) => Math.max(0, Date.parse(run.finishedAt) - Date.parse(run.startedAt));
export const runStart = (run) => (run.startedAt && run.result !== 'Waiting' ? timestamp(run.startedAt) : '–');
export const runDuration = (run) => (run.result === 'Running' ? sinceText(run.startedAt, 'span') : runLength(run) >= 0 ? duration(runLength(run)) : '–');
export const runSummary = (run) => [run.result, run.startedAt && new Date(run.startedAt).toLocaleString(),
  runLength(run) >= 0 && duration(runLength(run)), run.message].filter(Boolean).join(' · ');

/** { runs, newest first, if they have been read; problem, if the last read failed } */
export const historyOf = (w) => histories.get(workloadAddress(w)) ?? {};

/** Changes with a job's runs, and on its own page also with their attempts. */
const versionOf = ({ details: d, cron, pods }) => JSON.stringify([d.jobResults, d.activity, d.lastScheduleTime, d.lastSuccessTime, d.lastRunFailed,
  cron?.runs, pods?.map((pod) => [pod.status, pod.restarts])]);

/** Called after each poll with the workloads that are shown. */
export async function followRuns(workloads, interval = SLOW_INTERVAL) {
  const outdated = workloads.filter((w) => {
    const { version, readAt = -Infinity, problem } = historyOf(w);
    return w.type === 'cronjob' && !w.details.injected && version !== versionOf(w) && performance.now() - readAt >= (problem ? SLOW_INTERVAL : interval);
  });
  if (reading || outdated.length === 0) return;
  reading = true;
  for (const w of outdated) histories.set(workloadAddress(w), { ...await read(w), readAt: performance.now() });
  reading = false;
  refresh();
}

async function read(w) {
  try {
    return { version: versionOf(w), runs: await api(`/api/runs/${encodeURIComponent(w.name)}?${new URLSearchParams({ namespace: w.namespace, kind: w.type })}`) };
  } catch (error) {
    if (!(error instanceof RequestError)) reportError(error);
    return { problem: error.message };
  }
}

/** For a cron job's row: a strip of recent runs with the newest on the right, how long the oldest active run has lasted, and the last result. */
export function recentRuns(w) {
  const { runs, problem } = historyOf(w);
  const recent = runs?.slice(0, STRIP_LENGTH).reverse() ?? [];
  const last = runs?.find((run) => !isActive(run));
  const running = runs?.findLast((run) => run.result === 'Running');
  const { lastScheduleTime, injected } = w.details;
  return [
    recent.length ? h('span', { class: 'strip', role: 'img', 'aria-label': `Recent runs, oldest first: ${recent.map((run) => run.result).join(', ')}` },
      recent.map((run) => h('span', { class: `run ${runTone(run)}`, title: runSummary(run) }))) : '',
    running ? h('span', { class: 'note' }, h('b', { class: 'run care', 'data-claim': 'Last seen running' }, 'Running'), ' for ', runDuration(running), ' ') : '',
    h('span', { class: 'note', title: problem },
      last ? [h('b', { class: `run ${runTone(last)}` }, last.result), ' ', sinceText(last.finishedAt ?? last.startedAt, 'ago')] : '',
      problem ? 'history unavailable' : runs?.length === 0 ? 'no run yet' : '',
      injected && lastScheduleTime ? ['started ', sinceText(lastScheduleTime, 'ago')] : '')];
}
