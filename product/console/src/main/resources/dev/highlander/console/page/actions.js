// Buttons that change something. Each asks for confirmation, sends one POST and reports the result.

import { $, api, refresh, session, setText, toast } from './link.js';
import { h, kindOf, layout } from './view.js';

const ACTION_TIMEOUT = 60000;

/** A button for an action: { label, title and effect for the dialog, path to POST to, parameters or a signal to ask for }; nothing for a user who may only read. */
function button({ label, title, effect, path, parameters, signal }) {
  if (session.role !== 'operate') return '';
  return h('button', { class: 'act', type: 'button', 'data-key': path, 'data-post': path, 'data-title': title, 'data-effect': effect,
    'data-parameters': parameters && JSON.stringify(parameters), 'data-signal': signal, 'aria-haspopup': 'dialog', 'aria-label': title.startsWith(label) ? title : `${label}: ${title}` }, label);
}

function workloadPath(w, action, more = {}) {
  return `/api/workloads/${encodeURIComponent(w.name)}/${action}?${new URLSearchParams({ namespace: w.namespace, kind: w.type, ...more })}`;
}

const describe = (w) => `${kindOf(w)} ${layout.oneNamespace ? '' : `${w.namespace}/`}${w.name}`;

/** The actions that apply to a workload in its present state. */
export function workloadActions(w, offersPause = true) {
  const act = (action, label, effect, parameters) => button({ label, title: `${label}${label.includes(' ') ? ' of' : ''} ${describe(w)}`, effect, parameters, path: workloadPath(w, action) });
  const pause = w.details?.paused ? unpause(w)
    : !offersPause ? '' : act('pause', 'Hold failover', 'It is paused: it keeps running, but is not failed over, replaced or rolled out.');
  // An injected object is managed by Helm or kubectl, so the console does not change it.
  if (w.details?.injected) return h('span', { class: 'acts' }, w.details.standbys > 0 ? switchover(w) : '', pause);
  const cron = w.type === 'cronjob';
  const suspended = w.phase === 'Suspended' || w.details?.suspend;
  return h('span', { class: 'acts' },
    w.details?.standbys > 0 && !suspended ? switchover(w) : '',
    cron ? act('run', 'Run', 'A run starts now, outside the schedule.', w.details?.parameters) : '',
    cron && w.details?.activeJobs > 0 ? stopRun(w) : '',
    w.cron?.backlog?.waiting ? act('cancel', 'Drop backlog', 'The past times that wait do not run. A run that has started may finish.') : '',
    cron || suspended || w.details?.paused ? '' : act('restart', 'Restart', 'Its program is stopped, and then started again.'),
    w.details?.pid ? button({ label: 'Signal', title: `Signal ${describe(w)}`, path: workloadPath(w, 'signal'), signal: 'HUP',
      effect: `Its command, PID ${w.details.pid} on ${w.details.server}, gets the signal once. Many programs reload after HUP; one that does not handle the signal exits.` }) : '',
    suspended ? act('resume', cron ? 'Start schedule' : 'Start', cron ? 'Runs start on schedule again.' : 'It starts again.')
      : act('suspend', cron ? 'Stop schedule' : 'Stop', cron ? 'No scheduled or backfilled run starts until you start the schedule again.' : 'It is suspended: its program stops until you start it again.'),
    pause);
}

/** The orders that reach all copies of a process, which is named by w. */
export function copiesActions(w, copies) {
  const act = (action, label, effect, signal) => button({ label, title: `${label} ${copies.length} copies of ${describe(w)}`, effect, signal, path: workloadPath(w, action) });
  const stopped = copies.filter((copy) => copy.phase === 'Suspended').length;
  return h('span', { class: 'acts' },
    stopped === 0 ? act('restart', 'Restart all', 'The program of each copy is stopped, and then started again.') : '',
    copies.every((copy) => copy.details.pid) ? act('signal', 'Signal all', 'The command of each copy gets the signal once. One that does not handle it exits.', 'HUP') : '',
    stopped < copies.length ? act('suspend', 'Stop all', 'They are suspended: their programs stop until you start them again.') : '',
    stopped > 0 ? act('resume', 'Start all', 'Those that are stopped start again.') : '');
}

/** A workload's actions behind one button, for a row of a list. Only a guarded workload has a failover to hold there. */
export function workloadMenu(w) {
  return h('details', { class: 'menu' }, h('summary', { class: 'act', 'aria-label': `Actions for ${describe(w)}` }, 'Actions'), workloadActions(w, Boolean(w.details.guarded || w.details.injected)));
}

/** Stops this run of a cron job, or all that are active. */
export function stopRun(w, run) {
  return button({ label: 'Stop run', title: run ? `Stop run ${run} of ${describe(w)}` : `Stop the active runs of ${describe(w)}`,
    effect: 'The program gets its stop signal, and is not retried. The schedule goes on.', path: workloadPath(w, 'stop', run ? { run } : {}) });
}

const UNPAUSE = 'Failovers and changes that have waited go ahead.';

/** Ends the pause of a workload, which need not exist any more. */
export function unpause(w) {
  return button({ label: 'Allow failover', title: `Allow failover of ${describe(w)}`, effect: `${UNPAUSE} A pause of the tenant still applies.`, path: workloadPath(w, 'unpause') });
}

/** Pauses the tenant, or ends its pause. */
export function tenantPauseAction(tenant, paused) {
  return paused ? button({ label: 'Allow all failovers', title: `Allow all failovers of tenant ${tenant}`, effect: `${UNPAUSE} Workloads that were paused by name stay paused.`, path: '/api/unpause' })
    : button({ label: 'Hold all failovers', title: `Hold all failovers of tenant ${tenant}`, path: '/api/pause',
      effect: 'All programs keep running, but none is failed over, replaced or rolled out until the tenant is unpaused.' });
}

/** Moves a guarded workload to the standby in this pod, or to any. */
export function switchover(w, pod) {
  return button({ label: pod ? 'Switch to this pod' : 'Switch over', title: `Switch over ${describe(w)}${pod ? ` to ${pod}` : ''}`,
    effect: 'The holder stops and releases its lease. Then a standby starts under a new epoch.',
    path: workloadPath(w, 'switchover', pod ? { to: pod } : {}) });
}

/** Drains or resumes a server, and removes one that is down. isLast: whether no other server is ready. */
export function serverActions({ name, state, drainRequested }, isLast) {
  const act = (order, label, effect) => button({ label, title: `${label} server ${name}`, effect, path: `/api/servers/${encodeURIComponent(name)}/${order}` });
  const down = state === 'Stopped' || state === 'Unreachable';
  return h('span', { class: 'acts' },
    drainRequested ? act('resume', 'Resume', 'It may start programs again. Those that have moved stay where they are.')
      : act('drain', 'Drain', isLast ? 'Warning: no other server is ready, so no run starts anywhere until you resume a server. Active runs may finish, and workers keep running.'
        : 'It starts no program until you resume it. Its runs may finish, and each worker moves as soon as another server may run it.'),
    down ? act('remove?confirmOff=true', 'Remove', 'First make sure that it is off. Its programs start on other servers, so if it is only cut off from the network, those without failover run twice at once.') : '');
}

/** Makes the leader hand over to this controller, or to any. */
export function stepDown(leader, successor) {
  return button({ label: successor ? 'Make leader' : 'Step down', title: successor ? `Hand leadership from ${leader} to ${successor}` : `Step down ${leader}`,
    effect: `${leader} releases its lease and becomes a standby. ${successor ?? 'Another controller, or without one the same,'} then leads under a new epoch.`,
    path: `/api/step-down${successor ? `?${new URLSearchParams({ successor })}` : ''}` });
}

/** The action that the dialog asks about. A copy, since a poll may redraw its button meanwhile. */
let pending = null;

/** The dialog opens with the focus on Cancel; Escape cancels too. */
function ask(target) {
  pending = { ...target.dataset };
  setText('confirm-title', `${pending.title}?`);
  setText('confirm-effect', pending.effect);
  setText('confirm-said', '');
  $('confirm-yes').textContent = target.textContent;
  const field = (label, attributes) => h('label', {}, label, h('input', { ...attributes, autocomplete: 'off', spellcheck: 'false' }));
  $('confirm-fields').replaceChildren(...(pending.signal ? [field('Signal', { name: 'name', value: pending.signal, required: '' })]
    : Object.entries(JSON.parse(pending.parameters ?? '{}')).map(([name, value]) => field(name, { name: `set.${name}`, value }))));
  $('confirm').showModal();
}

/** The required fields and those that the user has changed, to append to the action's query. */
function changedParameters() {
  return [...$('confirm-fields').querySelectorAll('input')].filter((input) => input.required || input.value !== input.defaultValue)
    .map((input) => `&${new URLSearchParams({ [input.name]: input.value })}`).join('');
}

async function perform() {
  const action = pending;
  const { title } = action;
  const post = action.post + changedParameters();
  $('confirm').close();
  toast(`${title}: waiting for a response…`, false, true);
  try {
    const intent = new URL(post, location.href).pathname.split('/').pop();
    const result = await api(post, { method: 'POST', headers: { 'X-Highlander-Intent': intent } }, ACTION_TIMEOUT);
    toast(result.message ?? `${result.steppedDown} has stepped down.`, false);
  } catch (error) {
    toast(error.status === 0 ? `${title}: no response. Check the state before you try again.` : `${title} failed: ${error.message}`, true);
    // A refused order has had no effect, so its dialog comes back with what was typed.
    if ([400, 409].includes(error.status) && pending === action && $('confirm-fields').childElementCount) {
      setText('confirm-said', error.message);
      $('confirm').showModal();
    }
  }
  refresh();
}

$('confirm-yes').addEventListener('click', perform);
$('confirm-fields').addEventListener('keydown', (event) => {
  if (event.key !== 'Enter' || event.isComposing) return;
  event.preventDefault(); // or the key would press the button that gets the focus back
  perform();
});
$('confirm-no').addEventListener('click', () => $('confirm').close());
$('main').addEventListener('click', (event) => {
  const target = event.target.closest('button[data-post]');
  if (target) ask(target);
});
