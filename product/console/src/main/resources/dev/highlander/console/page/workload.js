// The page of one workload, at /workloads/KIND/NAMESPACE/NAME.

import { switchover, workloadActions } from './actions.js';
import { copiesCard, copiesSummary, copiesTable } from './copies.js';
import { followCron } from './cron.js';
import { $, ages, api, now, open, setText } from './link.js';
import { followLog } from './logs.js';
import { children } from './morph.js';
import { historyOf } from './runs.js';
import { table } from './table.js';
import { timeline, verdict } from './timeline.js';
import { badge, causeAndRemedy, duration, eventList, fact, fullName, h, kindOf, layout, machine, plainLog, podState, printable, problem, sinceText, stateOf, timestamp, withCode, withLocalTimes, workloadAddress, workloadState, workloadTone } from './view.js';

const [type, namespace, name] = location.pathname.split('/').slice(2).map(decodeURIComponent);
const HEALTHY = { Running: 'Healthy.', Scheduled: 'Waiting for its next run.', Waiting: 'Its run has not started yet.', Stopping: 'Its run is stopping.', Completed: 'It has finished and is not started again.' };
const EXIT_LINES = 5;
const OUTAGE_INTERVAL = 30000;

let shown = null;
let outageAskedAt = -Infinity;
let timelinePage = 1;

/** Whether the name was last found to be that of a process with copies. */
let hasCopies = false;

async function load() {
  const path = `${encodeURIComponent(namespace)}/${encodeURIComponent(name)}`;
  const query = new URLSearchParams({ kind: type });
  const failure = (error) => {
    if (error.status !== 404 && error.status !== 400) throw error;
    return { missing: error.message, status: error.status };
  };
  const detail = () => api(`/api/workloads/${path}/detail?${query}`).catch(failure);
  const single = hasCopies ? null : await detail();
  if (single && single.status !== 400) return single;
  const copies = await api(`/api/copies/${path}?${query}`).catch(failure);
  hasCopies = copies.length > 0;
  return hasCopies ? { copies } : single ?? detail();
}

function draw(w) {
  shown = w;
  document.title = printable(`${name} · ${w.copies ? copiesSummary(w.copies) : w.missing ? 'not found' : stateOf(w)} · Highlander`);
  for (const panel of document.querySelectorAll('[data-detail]')) panel.hidden = Boolean(w.missing || w.copies);
  $('cron-panel').hidden = !w.cron;
  $('copies-panel').hidden = !w.copies;
  if (w.copies) {
    $('outage-panel').hidden = true;
    children($('status'), [copiesCard({ type, namespace, name }, w.copies)]);
    children($('copies'), [copiesTable(w.copies)]);
    return;
  }
  children($('status'), [w.missing ? notFound(w.missing) : status(w)]);
  if (w.missing || !w.guarded) $('outage-panel').hidden = true;
  if (w.missing) return;
  // A job's timeline repeats its runs, and an unguarded worker has no owners.
  $('timeline-panel').hidden = layout.hostOnly && (type === 'cronjob' || !w.guarded);
  if (w.guarded) loadOutage();
  if (w.cron) followCron(w);
  drawTimeline();
  children($('pods'), [pods(w)]);
  children($('events'), [eventList(w.events.filter((e) => e.own), now(), 'No recent events.')]);
  children($('pod-events'), [eventList(w.events.filter((e) => !e.own), now(), 'No recent events.', 'Pod events')]);
  children($('conditions'), [conditions(w.conditions)]);
  setText('origin', w.origin ? `from ${w.origin}` : '');
  setText('spec', Object.keys(w.spec).length ? yaml(w.spec).join('\n') : 'No valid spec is available.');
  followLog(w);
}

/** Polled separately and less often, because the controller asks the API server for it. */
async function loadOutage() {
  if (performance.now() - outageAskedAt < OUTAGE_INTERVAL) return;
  outageAskedAt = performance.now();
  const { summary, parts = [] } = await api(`/api/expected-outage/${encodeURIComponent(name)}?${new URLSearchParams({ namespace, kind: type })}`)
    .catch((error) => ({ summary: `unknown: ${error.message}` }));
  $('outage-panel').hidden = !summary;
  setText('outage-summary', summary ?? '');
  children($('outage'), parts.length ? [table([
    { title: 'Part', cell: (part) => part.part },
    { title: 'Time', style: 'badge', cell: (part) => badge(part.large ? 'care' : '', part.time) },
    { title: 'Cause', style: 'full', cell: (part) => part.cause },
    { title: 'Remedy', style: 'full', cell: (part) => withCode(part.remedy || '–') }],
  parts, { caption: 'Parts of the expected outage' })] : []);
}

function drawTimeline() {
  const { source, knownSince } = shown.timeline;
  children($('timeline-tally'), [h('span', {}, source === 'lease' ? 'from the guard’s lease' : 'from container statuses',
    knownSince ? [', complete since ', timestamp(knownSince)] : '')]);
  children($('timeline'), timeline(shown.timeline, { page: timelinePage, now: now(), width: $('timeline').clientWidth, scheduled: type === 'cronjob',
    attempts: (historyOf(shown).runs ?? []).flatMap((run) => run.attempts ?? []) }));
}

function notFound(why) {
  return h('section', { class: 'leader', 'aria-labelledby': 'name' },
    h('p', { class: 'eyebrow' }, 'Workload not found'),
    h('h1', { id: 'name' }, fullName({ namespace, name })),
    h('p', { class: 'cause' }, why, '. ', h('a', { href: '/' }, 'See all workloads')));
}

const PROTECTION = { Off: 'Witnesses off', OnWitnesses: 'Runs on witnesses', AwaitingWitnesses: 'Failover waits' };
const CONTAINERS = { guardedContainers: 'Guarded containers', passiveContainers: 'Passive containers', unguardedContainers: 'Unguarded containers' };

function status(w) {
  const holder = w.pods.find((pod) => pod.role === 'holder');
  const { epoch } = w.details;
  return h('section', { class: 'leader', 'aria-labelledby': 'name' },
    h('p', { class: 'eyebrow' }, `${w.guarded ? 'guarded ' : ''}${kindOf(w)}`,
      w.details.copyOf ? [' · a copy of ', h('a', { href: workloadAddress({ ...w, name: w.details.copyOf }) }, w.details.copyOf)] : ''),
    h('h1', { id: 'name' }, fullName(w)),
    h('div', { class: 'aside' }, workloadActions(w, w.guarded || !layout.hostOnly)),
    command(w.spec),
    h('p', { class: `cause ${workloadTone(w)}`, id: 'cause', role: 'status', 'data-claim': 'The state is unknown.' }, workloadState(w), ' ',
      w.cause.reason && w.cause.reason !== w.phase ? h('b', {}, w.cause.reason, w.cause.message ? ': ' : '') : '',
      withLocalTimes(w.cause.message || (w.healthy && w.phase !== 'Stopping' && HEALTHY[stateOf(w)]) || '')),
    w.details.suspendedBy ? h('p', { class: 'cause author', id: 'suspended-by' }, `Suspended by ${w.details.suspendedBy}`) : '',
    w.details.paused ? h('p', { class: 'cause care', id: 'pause' }, badge('care', 'Paused'), ' ', w.details.pauseMessage ?? '') : '',
    w.details.failoverPhase ? h('p', { class: 'cause care', id: 'failover' }, badge('care', `Failover: ${w.details.failoverPhase}`), ' ',
      w.details.failoverMessage === w.cause.message ? '' : w.details.failoverMessage) : '',
    w.lastError && !w.cause.message.includes(w.lastError) ? h('p', { class: 'error past' }, `Last error: ${w.lastError}`) : '',
    w.details.outdatedPods ? h('p', { class: 'cause care' }, `An outdated guard is still in ${w.details.outdatedPods.join(', ')}: ${w.details.remedy}.`) : '',
    warnings(w),
    (w.lastExit?.exitCode || w.lastExit?.message) && !w.healthy ? lastExit(w.lastExit) : '',
    layout.hostOnly ? hostFacts(w) : h('dl', { class: 'facts' },
      fact('Last change', sinceText(w.lastTransition, 'ago')),
      fact('Restarts', String(w.restarts)),
      w.details.lastFailoverTime ? lastFailover(w.details) : '',
      // Each replica of a persistent set has a holder of its own: the pods' table names them.
      w.guarded && (w.type !== 'persistent' || (w.details.injected && !w.details.holder?.includes(','))) ? [
        fact('Holder', holder?.name ?? 'none', { more: holder?.node ? `on ${holder.node}` : '' }),
        fact('Epoch', epoch ? String(epoch) : '–'),
        fact('Standbys', String(w.pods.filter((pod) => pod.role === 'standby').length))] : '',
      Object.entries(CONTAINERS).filter(([key]) => w.details[key]).map(([key, title]) => fact(title, w.details[key].join(', '))),
      w.details.protection ? fact('API outage', PROTECTION[w.details.protection] ?? w.details.protection,
        { more: w.details.witnesses?.length ? `by ${w.details.witnesses.join(', ')}` : '' }) : '',
      fact('Ran twice?', verdict(w.timeline).answer, { bad: w.timeline.verdict === 'overlap',
        more: w.timeline.verdict === 'no-overlap' && w.timeline.knownSince ? ['in the last ', sinceText(w.timeline.knownSince, 'span')] : '' })));
}

/** What it runs, as a shell would take it; nothing if its image decides that. */
function command({ command: program = [], args = [], script }) {
  const quoted = (word) => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);
  const text = script?.commands?.join('\n') ?? (program.length ? [...program, ...args].map(quoted).join(' ') : '');
  return text ? h('pre', { class: 'text command', tabindex: 0, role: 'group', 'aria-label': 'Command' }, text) : '';
}

function hostFacts(w) {
  const worker = w.type !== 'cronjob';
  const server = (worker && w.pods.find((pod) => pod.role !== 'standby')?.node) || w.spec.server;
  const facts = [
    w.spec.user && fact('User', w.spec.user),
    w.spec.workingDir && fact('Directory', w.spec.workingDir),
    server && fact('Server', server),
    worker && [fact('Last change', sinceText(w.lastTransition, 'ago')), fact('Restarts', String(w.restarts))],
    w.details.lastFailoverTime && lastFailover(w.details)].filter(Boolean);
  return facts.length ? h('dl', { class: 'facts' }, facts) : '';
}

/** A workload that is at risk gets one box, with the warnings that also ask for another node folded into it. */
function warnings({ details: d, cause, warnings: ofSpec = [] }) {
  const box = (text) => h('p', { class: 'cause care' }, withCode(text));
  const all = [
    ...(d.protectionMessage && d.protectionMessage !== cause.message ? [`${PROTECTION[d.protection] ?? d.protection}: ${d.protectionMessage}`] : []),
    ...[...d.warnings ?? [], ...ofSpec].filter((warning) => warning !== d.failoverMessage).map((warning) => `Warning: ${warning}`)];
  if (d.verdict?.state !== 'at-risk') return all.map(box);
  const related = all.filter((text) => text.includes('another node'));
  return [
    h('div', { class: 'cause care' }, `At risk if its ${machine()} is lost: `, causeAndRemedy(d.verdict),
      related.length ? h('details', {}, h('summary', {}, 'What else needs another node'), related.map((text) => h('p', {}, withCode(text)))) : ''),
    all.filter((text) => !related.includes(text)).map(box)];
}

function lastFailover(d) {
  return fact('Last outage', d.lastFailoverOutage ?? 'unknown',
    { more: [sinceText(d.lastFailoverTime, 'ago'), `, ${d.lastFailoverCause}, gap ${duration(d.lastFailoverGapMillis)}`] });
}

function lastExit({ pod, exitCode, at, log, message }) {
  return h('div', { class: 'exit' },
    h('p', { class: 'note' }, `Last exit${layout.hostOnly ? '' : `: ${pod}`}${message ? `: ${message}` : ` with code ${exitCode}`}`, at ? [', ', sinceText(at, 'ago')] : ''),
    log.length ? h('pre', { class: 'text', tabindex: 0, role: 'group', 'aria-label': 'Last log lines' }, plainLog(log.slice(-EXIT_LINES).join('\n'))) : '');
}

function pods(w) {
  const role = { title: 'Role', style: 'badge', cell: (pod) => (pod.role ? badge(pod.role === 'holder' ? 'good' : '', pod.role) : '') };
  const action = { title: 'Actions', style: 'end', cell: (pod) => h('span', { class: 'acts' }, pod.role === 'standby' ? switchover(w, pod.name) : '') };
  return table([
    { title: 'Name', cell: (pod) => [h('span', { class: 'name' }, pod.name), problem(pod.message), pod.containers.map((c) => container(c, pod))] },
    { title: 'Status', style: 'badge', cell: (pod) => podState(pod.status) },
    ...(w.guarded ? [role] : []),
    { title: 'Ready', cell: (pod) => (pod.ready ? 'yes' : 'no') },
    { title: 'Node', cell: (pod) => pod.node || '–' },
    { title: 'Restarts', style: 'num', cell: (pod) => String(pod.restarts) },
    { title: 'Age', style: 'num', cell: (pod) => sinceText(pod.createdAt, 'span') },
    ...(w.guarded ? [action] : [])],
  w.pods, { caption: 'Pods', empty: 'No pods.', key: (pod) => pod.name });
}

/** A line about a container, unless it simply runs, has completed, or adds nothing to its pod's message. */
function container(c, pod) {
  if (pod.message && c.state === 'terminated' && c.reason === 'Error' && !c.message) return '';
  if (c.state !== 'waiting' && !c.exitCode) return '';
  const exit = c.exitCode === null ? '' : `${c.state === 'terminated' ? '' : 'last '}exit code ${c.exitCode}`;
  const failing = c.state !== 'running' && Boolean(c.exitCode || c.message);
  return h('span', { class: failing ? 'error' : 'error past' }, `${c.name}: ${[c.reason || c.state, exit, c.message].filter(Boolean).join(', ')}`);
}

function conditions(rows) {
  return table([
    { title: 'Type', cell: (c) => c.type },
    { title: 'Status', cell: (c) => c.status },
    { title: 'Reason', cell: (c) => c.reason },
    { title: 'Message', style: 'full', cell: (c) => c.message },
    { title: 'Changed', style: 'num', cell: (c) => sinceText(c.since, 'ago') }],
  rows, { caption: 'Conditions', empty: 'No conditions are reported.', key: (c) => c.type });
}

/** The lines of a JSON value in YAML's block style. */
function yaml(value) {
  const nested = (v) => v !== null && typeof v === 'object' && Object.keys(v).length > 0;
  const plain = (v) => typeof v === 'string' && /^[\w/][ -~]*$/.test(v) && !/: | #|[: ]$/.test(v)
    && !/^(true|false|null|yes|no|on|off|y|n|\d[\da-fxo_.:+-]*)$/i.test(v);
  const scalar = (v) => (plain(v) ? v : JSON.stringify(v));
  if (typeof value === 'string' && /^\S.*\n/.test(value)) return [value.endsWith('\n') ? '|' : '|-', ...value.replace(/\n$/, '').split('\n')];
  if (!nested(value)) return [scalar(value)];
  return Object.entries(value).flatMap(([key, item]) => {
    const lines = yaml(item);
    const head = Array.isArray(value) ? '-' : `${scalar(key)}:`;
    const first = nested(item) && !Array.isArray(value) ? head : `${head} ${lines.shift()}`;
    return [first, ...lines.map((line) => `  ${line}`)];
  });
}

$('timeline-svg').href = `/api/timeline/${encodeURIComponent(name)}?${new URLSearchParams({ namespace, kind: type })}`;
$('timeline-svg').download = `${name}-timeline.svg`;
$('timeline').addEventListener('click', (event) => {
  const page = event.target.closest('button')?.dataset.page;
  if (!page) return;
  timelinePage = Number(page);
  drawTimeline();
  ages();
});
open({ load, draw });
