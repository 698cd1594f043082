// The connection to the controller: signs in, polls, and reports when the data are stale.
// Pages poll rather than hold a stream, because a browser opens only six connections to a host: a seventh tab would hang.

import { children } from './morph.js';
import { ago, h, layout, printable, span } from './view.js';

const MIN_INTERVAL = 1000;
const MAX_INTERVAL = 5000;
const REQUEST_TIMEOUT = 10000;
export const $ = (id) => document.getElementById(id);

/** The user's name and role, whether the console requires authentication, and whether a sign-out would end the access. */
export const session = { name: '', role: 'read', guarded: false, canSignOut: false };

let page = null;
let clockOffset = 0; // the controller's clock minus ours, so that ages are right on a machine with a wrong clock
let loadedAt = null;
let timer = 0;
let round = 0; // only the newest poll may draw

/** Now, by the controller's clock. */
export const now = () => Date.now() + clockOffset;

/** A failed request; status is 0 if there was no response. */
export class RequestError extends Error {
  constructor(status, message, sessionUnknown = false) {
    super(message);
    this.sessionUnknown = sessionUnknown;
    this.status = status;
  }
}

/** The successful response to a request, with its body as text. */
export async function request(path, options = {}, timeout = REQUEST_TIMEOUT) {
  let response;
  let text;
  try {
    response = await fetch(path, { ...options, signal: AbortSignal.timeout(timeout) });
    text = await response.text();
  } catch {
    throw new RequestError(0, 'The controller does not respond.');
  }
  if (response.ok) return { headers: response.headers, text };
  // A proxy in front of the console may send errors that are not JSON.
  const json = response.headers.get('Content-Type')?.startsWith('application/json');
  throw new RequestError(response.status, (json && JSON.parse(text).error) || `HTTP ${response.status}`, response.headers.has('X-Highlander-Session'));
}

/** The data of a response under /api. */
export async function api(path, options, timeout) {
  return JSON.parse((await request(path, options, timeout)).text).data;
}

/** Starts a page: { load() fetches its data; draw(data, summary) shows them }. */
export function open(view) {
  page = view;
  $('login').addEventListener('submit', signIn);
  $('leave').addEventListener('click', signOut);
  document.addEventListener('visibilitychange', () => { if (!document.hidden && $('login').hidden) refresh(); });
  // The browser would restore the position before the data have arrived, when the page is still short.
  history.scrollRestoration = 'manual';
  addEventListener('scrollend', () => history.replaceState({ scrollY }, ''));
  setInterval(ages, 1000);
  refresh();
}

/** Polls now, and goes on polling while the tab is visible. */
export async function refresh() {
  clearTimeout(timer);
  const mine = ++round;
  const started = performance.now();
  try {
    // One after the other, so that they reuse one connection, and behind a Service reach one controller.
    const user = await api('/api/session');
    const summary = setClock(await api('/api/summary'));
    if (mine !== round) return;
    Object.assign(session, user);
    drawFrame(summary);
    const data = await page.load();
    if (mine !== round) return;
    const first = loadedAt === null;
    loadedAt = performance.now();
    showLive();
    page.draw(data, summary);
    ages();
    $('main').removeAttribute('aria-busy');
    if (first && history.state?.scrollY) scrollTo(0, history.state.scrollY);
  } catch (error) {
    if (mine !== round) return;
    if (error.status === 401) return askForToken();
    if (!(error instanceof RequestError)) reportError(error);
    if (error.sessionUnknown) askForToken(error.message);
    else showFailure(error);
  }
  // A controller that responds slowly is busy, and is polled less often.
  const interval = Math.min(MAX_INTERVAL, Math.max(MIN_INTERVAL, 4 * (performance.now() - started)));
  if (!document.hidden) timer = setTimeout(refresh, interval);
}

function setClock(summary) {
  clockOffset = Date.parse(summary.now) - Date.now();
  return summary;
}

function drawFrame({ controller, tenantPause, hasServers, severalServers, hostOnlyNamespaces }) {
  layout.hostOnly = Boolean(hostOnlyNamespaces);
  layout.oneNamespace = hostOnlyNamespaces?.length <= 1;
  document.body.dataset.layout = layout.hostOnly ? 'host' : 'cluster';
  $('servers-link').hidden = !hasServers;
  $('nodes-link').hidden = $('controllers-link').hidden = layout.hostOnly && !severalServers;
  $('login').hidden = true;
  $('main').hidden = $('raw').hidden = false;
  $('leave').hidden = !session.canSignOut;
  setText('user', `${session.name} · ${session.role}`);
  setText('login-notice', '');
  children($('where'), [h('span', {}, h('b', {}, controller.id)),
    h('span', { class: 'cluster-only' }, `tenant ${controller.tenant}`), h('span', { class: 'cluster-only' }, `cluster ${controller.cluster}`)]);
  setText('paused', tenantPause ? `Tenant ${controller.tenant} is paused${pauseNote(tenantPause)}. Programs run on, but nothing is failed over, replaced or rolled out.` : '');
  setText('foot', `Highlander ${controller.version}`);
}

const pauseNote = ({ since, reason }) => `${since ? ` since ${new Date(since).toLocaleString()}` : ''}${reason ? ` (${reason})` : ''}`;

function showLive() {
  $('lost').hidden = true;
  $('main').classList.remove('stale');
  showLink('live', 'live');
}

/** What is on the page may no longer be true, so nothing on it goes on claiming a state. */
function showFailure(error) {
  document.title = 'State unknown · Highlander';
  if (loadedAt !== null) {
    for (const state of $('main').querySelectorAll('[data-claim], .state:not([data-final])')) state.textContent = 'claim' in state.dataset ? state.dataset.claim : 'Unknown';
  }
  showLink('gone', error.status === 0 ? 'no connection' : 'error');
  $('main').classList.toggle('stale', loadedAt !== null);
  const age = loadedAt === null ? '' : ` Last updated ${ago(performance.now() - loadedAt)}.`;
  setText('lost', `${error.message.replace(/\.?$/, '.')}${age} Retrying…`);
}

function showLink(style, text) {
  $('link').className = `link ${style}`;
  setText('link-text', text);
}

/** Sets an element's text, and hides it while that is empty. Equal text is left alone, so a selection in it survives. */
export function setText(id, text) {
  const shown = printable(text);
  if ($(id).textContent !== shown) $(id).textContent = shown;
  $(id).hidden = !text;
}

/** notice: why the present session cannot be used, if it may still be valid. */
function askForToken(notice = '') {
  const asked = !$('login').hidden;
  $('confirm').close();
  $('main').hidden = $('raw').hidden = $('user').hidden = $('lost').hidden = $('paused').hidden = true;
  $('leave').hidden = !notice;
  setText('login-notice', notice && `${notice[0].toUpperCase()}${notice.slice(1)}.`);
  showLink('', notice ? 'session unknown' : 'signed out');
  $('where').replaceChildren();
  document.title = 'Sign in · Highlander';
  $('login').hidden = false;
  if (!asked) $('token').focus();
}

async function signIn(event) {
  event.preventDefault();
  setText('login-said', '');
  const token = $('token').value.trim();
  if (!/^[ -~]+$/.test(token)) return setText('login-said', 'This token is not valid: a token has only ASCII characters.');
  try {
    await api('/api/session', { method: 'POST', headers: { 'X-Highlander-Intent': 'session', Authorization: `Bearer ${token}` } });
  } catch (error) {
    return setText('login-said', error.status === 401 ? 'This token is not valid.' : error.message);
  }
  $('token').value = '';
  refresh();
}

async function signOut() {
  try {
    await api('/api/session', { method: 'DELETE' });
  } catch (error) {
    return toast(`The sign-out is not confirmed: ${error.message}`, true);
  }
  location.reload(); // drops the data that the page holds
}

let toastTimer = 0;

/** Reports the result of an action. A failure stays until it is dismissed, and a pending action until its result. */
export function toast(text, failed, pending = false) {
  clearTimeout(toastTimer);
  const dismiss = h('button', { class: 'act', type: 'button' }, 'Dismiss');
  const clear = () => $('said').replaceChildren();
  dismiss.addEventListener('click', clear);
  $('said').replaceChildren(h('p', { class: failed ? 'said bad' : 'said' }, h('span', {}, text), dismiss));
  if (!failed && !pending) toastTimer = setTimeout(clear, 15000);
}

/** Sets parameters of the page's address, and removes the empty ones. */
export function setAddress(parameters) {
  const query = new URLSearchParams(location.search);
  for (const [name, value] of Object.entries(parameters)) {
    if (value) query.set(name, value);
    else query.delete(name);
  }
  history.replaceState(history.state, '', String(query) ? `?${query}` : location.pathname);
}

/** A parameter of the page's address; empty if it has none. */
export const addressed = (name) => new URLSearchParams(location.search).get(name) ?? '';

/** Shows the top of a list whose page has been turned. */
export function showTopOf(list) {
  if (list.getBoundingClientRect().top < 0) list.closest('section').scrollIntoView();
}

/** Updates every text that shows an age. */
export function ages() {
  const at = now();
  for (const element of document.querySelectorAll('[data-since]')) {
    const millis = at - Date.parse(element.dataset.since);
    const { form } = element.dataset;
    const text = form === 'ago' ? ago(millis) : form === 'in' ? `in ${span(-millis)}` : span(millis);
    if (element.textContent !== text) element.textContent = text;
  }
}
