// Rendering helpers: functions from data to text and elements. They read no clock and send no request.

/** What the pages leave out, by the last poll: Kubernetes' objects if there are only host programs, and then also a sole namespace. */
export const layout = { hostOnly: false, oneNamespace: false };

/** Formats milliseconds in up to two units: "3 d 4 h", "12 s". */
export function span(millis) {
  const s = Math.max(0, Math.floor(millis / 1000));
  if (s < 60) return `${s} s`;
  if (s < 3600) return s < 600 && s % 60 ? `${Math.floor(s / 60)} min ${s % 60} s` : `${Math.floor(s / 60)} min`;
  const h = Math.floor(s / 3600);
  if (h < 48) return Math.floor(s / 60) % 60 ? `${h} h ${Math.floor(s / 60) % 60} min` : `${h} h`;
  return h % 24 ? `${Math.floor(h / 24)} d ${h % 24} h` : `${Math.floor(h / 24)} d`;
}

/** How long ago, in one unit: "just now", "5 min ago". */
export function ago(millis) {
  if (millis < 2000) return 'just now';
  if (millis < 60000) return `${Math.floor(millis / 1000)} s ago`;
  if (millis < 3600000) return `${Math.floor(millis / 60000)} min ago`;
  if (millis < 172800000) return `${Math.floor(millis / 3600000)} h ago`;
  return `${Math.floor(millis / 86400000)} d ago`;
}

/** When an instant was, in the reader's time zone: the time of day, or the date if that was another day. */
export function when(iso, now) {
  const at = new Date(iso);
  return at.toDateString() === new Date(now).toDateString()
    ? at.toLocaleTimeString([], { hour: '2-digit', minute: '2-digit', second: '2-digit', hourCycle: 'h23' })
    : at.toLocaleDateString([], { day: 'numeric', month: 'short' });
}

/** An instant in full, in the reader's time zone: "2026-03-14 12:00:00", with milliseconds on request. */
export function timestamp(at, millis = false) {
  const date = new Date(at);
  const local = new Date(date.getTime() - date.getTimezoneOffset() * 60000).toISOString();
  return h('time', { datetime: date.toISOString(), title: date.toISOString() }, local.slice(0, millis ? 23 : 19).replace('T', ' '));
}

/** Like span, but exact enough for a gap: "340 ms", "2.4 s". */
export function duration(millis) {
  if (millis <= 0) return '< 1 s'; // container statuses have whole seconds
  if (millis < 1000) return `${Math.round(millis)} ms`;
  return millis < 59950 ? `${Number((millis / 1000).toFixed(1))} s` : span(Math.max(millis, 60000));
}

/** Control characters, and those that change the direction of the text after them. */
const CONTROLS = /[\0-\x08\x0b-\x1f\x7f-\x9f\u202a-\u202e\u2066-\u2069]/g;

/** A text with those characters as visible escapes, as the CLI prints them. */
export const printable = (text) => text.replace(CONTROLS, (c) => `\\u${c.charCodeAt(0).toString(16).padStart(4, '0')}`);

function fill(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) {
    if (value === undefined || value === false) continue;
    element.setAttribute(name, value === true ? '' : name === 'title' ? printable(String(value)) : value);
  }
  element.append(...children.flat(Infinity).filter((child) => child !== undefined && child !== null && child !== '')
    .map((child) => (typeof child === 'string' ? printable(child) : child)));
  return element;
}

/** Creates an element with attributes and children. Strings become text nodes, never markup. */
export const h = (tag, attributes = {}, ...children) => fill(document.createElement(tag), attributes, children);

/** The same for SVG. */
export const svg = (tag, attributes = {}, ...children) => fill(document.createElementNS('http://www.w3.org/2000/svg', tag), attributes, children);

/** An age that the page updates every second. form: "ago", "span", or "in" for a time to come. */
export function sinceText(iso, form) {
  return iso ? h('span', { 'data-since': iso, 'data-form': form, title: new Date(iso).toLocaleString() }) : '–';
}

/** What the user calls a machine. */
export const machine = () => (layout.hostOnly ? 'server' : 'node');

export const KINDS = { process: 'process', cronjob: 'cron job', service: 'service', persistent: 'persistent set' };
/** A workload's kind for display; for an injected one, the kind of its object. */
export const kindOf = (w) => w.details?.injected?.kind ?? KINDS[w.type] ?? w.type;
const RESOURCES = { WorkloadProcess: 'process', WorkloadCronJob: 'cronjob', WorkloadService: 'service', WorkloadPersistent: 'persistent' };

export function workloadAddress({ type, namespace, name }) {
  return `/workloads/${[type, namespace, name].map(encodeURIComponent).join('/')}`;
}

/** ECMA-48: a control sequence, a string such as a window's title, or another escape. A string ends with its line at the latest. */
const TERMINAL_SEQUENCE = /(?:\x1b\[|\x9b)[0-?]*[ -/]*[@-~]|\x1b[\]PX^_][^\x07\x1b\n]*(?:\x07|\x1b\\)|\x1b[ -/]*[0-~]/g;

/** A log without terminal sequences. Each frame of a progress bar becomes a line. */
export const plainLog = (text) => text.replace(TERMINAL_SEQUENCE, '').replace(/\r+\n?/g, '\n');

export function fullName({ namespace, name }) {
  return h('span', { class: 'name' }, layout.oneNamespace ? '' : [h('span', { class: 'ns' }, `${namespace}/`), h('wbr')], name);
}

/** A message whose commands stand in backticks, as the CLI prints it. */
export const withCode = (text) => text.split(/`([^`]+)`/).map((part, i) => (i % 2 ? h('code', {}, part) : part));

/** A message with its times in the reader's time zone. Those in a command stay as they are. */
export function withLocalTimes(text) {
  return text.split(/(`[^`]+`|\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ)/).map((part, i) => (i % 2 && /^\d/.test(part) && Date.parse(part) ? timestamp(part) : part));
}

export const problem = (text) => (text ? h('span', { class: 'error' }, withLocalTimes(text)) : '');

/** An alert with a paragraph for each line of the text, such as each problem of a rejected config file. */
export const trouble = (text) => h('div', { class: 'trouble', role: 'alert' }, text.split('\n').map((line) => h('p', {}, withCode(line), ' ')));

export const badge = (tone, text) => h('span', { class: `state ${tone}` }, text);

/** "good", "care", "bad", or "" for a workload that is not meant to run. */
export function workloadTone(w) {
  if (['Failed', 'Refused', 'Stalled'].includes(w.phase)) return 'bad';
  if (w.healthy && (w.phase === 'Completed' || w.phase === 'Suspended')) return '';
  if (w.healthy) return activityOf(w) ? 'care' : 'good';
  return w.details?.lastRunFailed ? 'bad' : 'care';
}

/** "Waiting" or "Stopping" if a cron job's active runs do that. */
const activityOf = (w) => w.phase === 'Running' && w.details?.activity;

/** The phase as the CLI and kubectl show it, or more exactly what a cron job's runs do. */
export const stateOf = (w) => activityOf(w) || w.phase;

export function workloadState(w) {
  const unhealthy = !w.healthy && ['Running', 'Scheduled', 'Suspended'].includes(w.phase);
  return badge(workloadTone(w), unhealthy ? `${stateOf(w)}, ${w.phase === 'Suspended' ? 'failed' : 'unhealthy'}` : stateOf(w));
}

export const causeAndRemedy = ({ cause, remedy }) => withCode([cause, remedy].filter(Boolean).join('; '));

/** Whether a guarded workload would survive the loss of its node; nothing if it has no verdict. */
export function verdict(v) {
  if (!v) return '';
  if (v.state === 'fails-over') return v.summary.replace(/(\d) /g, '$1\u00a0');
  return badge(v.state === 'at-risk' ? 'care' : '', v.summary);
}

export function podState(status) {
  if (status === 'Running') return badge('good', status);
  if (status === 'Succeeded') return badge('', status);
  return badge(/Failed|Err|BackOff|Invalid/.test(status) ? 'bad' : 'care', status);
}

/** Events, which scroll by keyboard too; or a note if there are none. */
export function eventList(events, now, empty, label = 'Events') {
  if (events.length === 0) return h('p', { class: 'empty' }, empty);
  const list = h('ol', { class: 'log', tabindex: 0, 'aria-label': label }, events.map((event) => eventItem(event, now)));
  // They repeat the runs and their causes.
  return layout.hostOnly ? h('details', {}, h('summary', { class: 'empty' }, 'Show the recent events'), list) : list;
}

export function eventItem(e, now) {
  const [, kind, namespace, name] = /^(\w+) ([^/]+)\/(.+)$/.exec(e.subject) ?? [];
  const type = Object.keys(KINDS).find((each) => each === kind || each === RESOURCES[kind]);
  const subject = type ? h('a', { class: 'name', href: workloadAddress({ type, namespace, name }) }, e.subject)
    : h('span', { class: 'name' }, e.subject);
  return h('li', { class: e.warning ? 'warn' : undefined },
    h('time', { datetime: e.at, title: new Date(e.at).toLocaleString() }, when(e.at, now)),
    h('p', { class: 'what' }, h('b', {}, e.warning ? `Warning: ${e.reason}` : e.reason), ` · ${e.message}`),
    h('p', { class: 'more' }, subject, e.count > 1 ? `, ${e.count} times` : ''));
}

export function fact(name, value, { bad = false, more = '' } = {}) {
  return h('div', {}, h('dt', {}, name), h('dd', { class: bad ? 'bad' : undefined }, value, more ? h('small', {}, ' ', more) : ''));
}
