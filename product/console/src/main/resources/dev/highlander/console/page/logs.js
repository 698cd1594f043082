// The log panel of a workload's page. It polls on its own, so that a slow node delays nothing else.

import { $, RequestError, addressed, request, setAddress, setText } from './link.js';
import { children } from './morph.js';
import { h, layout, plainLog, workloadAddress } from './view.js';

const POLL_INTERVAL = 2000;
const TAIL = 500;

let workload = null;
let previous = addressed('log') === 'previous';
let loading = false;
let loadedAt = -Infinity;
let source = ''; // the pod whose lines are shown
let round = 0; // only the newest request may draw

/** Called after each poll of the page, with the workload's detail. */
export function followLog(w) {
  workload = w;
  offer($('log-pod'), w.guarded ? 'Holder' : 'Active pod', w.pods.map((pod) => pod.name));
  offer($('log-container'), 'Main container', w.pods.flatMap((pod) => pod.containers.slice(1)).map((container) => container.name));
  if (!loading && performance.now() - loadedAt >= POLL_INTERVAL) load();
}

/** The chosen name stays on offer when it is gone, so that the panel never switches to another log by itself. */
function offer(select, fallback, names) {
  const chosen = select.value;
  children(select, [h('option', { value: '' }, fallback),
    ...[...new Set([...names, chosen].filter(Boolean))].sort().map((name) => h('option', { value: name, 'data-key': name }, name))]);
  if (select.value !== chosen) select.value = chosen;
  select.hidden = select.length === 1;
}

function address(more) {
  const query = new URLSearchParams({ namespace: workload.namespace, kind: workload.type, previous, ...more });
  if ($('log-pod').value) query.set('pod', $('log-pod').value);
  if ($('log-container').value) query.set('container', $('log-container').value);
  return `/api/logs/${encodeURIComponent(workload.name)}?${query}`;
}

/** The pod that wrote a log, with its role. A proxy in front of the console may drop the headers that name them. */
function sourceOf(headers) {
  const pod = headers.get('X-Highlander-Pod') ?? $('log-pod').value;
  const role = { holder: ', the holder', standby: ', a standby' }[headers.get('X-Highlander-Role')] ?? '';
  return pod && pod + role;
}

async function load(switched = false) {
  const mine = ++round;
  const log = $('log');
  loading = true;
  const archived = workload.hostProgram;
  Object.assign($('log-all'), { href: archived ? `${workloadAddress(workload)}/logs` : address(), target: archived ? '' : '_blank' });
  setText('log-all', archived ? 'All logs' : 'Full log');
  try {
    const { headers, text } = await request(address({ tail: TAIL }));
    if (mine !== round) return;
    // Someone who has scrolled up or selected text is reading: the lines must not move.
    const selecting = !getSelection().isCollapsed && log.contains(getSelection().anchorNode);
    const paused = !switched && (selecting || log.scrollHeight - log.scrollTop - log.clientHeight > 24);
    const wanted = $('log-filter').value.toLowerCase();
    const shown = plainLog(text).split('\n').filter((line) => line.toLowerCase().includes(wanted)).join('\n');
    if (!paused) {
      setText('log', shown);
      log.scrollTop = log.scrollHeight;
      source = layout.hostOnly ? '' : sourceOf(headers);
    }
    setText('log-source', [source, paused ? 'paused while you read' : `last ${TAIL} lines`].filter(Boolean).join(' · '));
    setText('log-note', shown ? '' : text ? 'No line matches the filter.' : 'The log is empty.');
  } catch (error) {
    if (!(error instanceof RequestError)) reportError(error);
    if (mine !== round) return;
    setText('log-note', `No ${previous ? 'previous ' : ''}log: ${error.message}`);
  }
  loading = false;
  loadedAt = performance.now();
}

function showChoice() {
  $('log-live').setAttribute('aria-pressed', String(!previous));
  $('log-previous').setAttribute('aria-pressed', String(previous));
}

function switchLog() {
  setAddress({ log: previous && 'previous', lines: $('log-filter').value });
  showChoice();
  for (const id of ['log', 'log-source']) setText(id, '');
  setText('log-note', 'Loading…');
  load(true);
}

$('log-filter').value = addressed('lines');
showChoice();
$('log-filter').addEventListener('change', switchLog);
for (const id of ['log-pod', 'log-container']) $(id).addEventListener('change', switchLog);
for (const id of ['log-live', 'log-previous']) {
  $(id).addEventListener('click', () => {
    previous = id === 'log-previous';
    switchLog();
  });
}
