// The archived logs of one host program, at /workloads/KIND/NAMESPACE/NAME/logs. The attempt and the page are kept in the address.

import { $, api, open, refresh, request, setText } from './link.js';
import { children } from './morph.js';
import { pager } from './table.js';
import { fullName, h, plainLog, timestamp, workloadAddress } from './view.js';

const TIMEOUT = 30000;
const [type, namespace, name] = location.pathname.split('/').slice(2).map(decodeURIComponent);
const query = new URLSearchParams(location.search);
/** What is shown. It is read again only when the address changes, so that the lines stay in place. */
let shown = null;

const address = (route, more) => `/api/${route}/${encodeURIComponent(name)}?${new URLSearchParams({ namespace, kind: type, ...more })}`;

async function load() {
  const key = String(query);
  if (shown?.key === key) return shown;
  const until = new Date(query.get('until') ?? '').toJSON() ?? '';
  const { logs, problems } = await api(address('archived-logs', { run: query.get('run') ?? '', until }), {}, TIMEOUT);
  const log = query.has('attempt') ? logs.find((each) => each.attempt === query.get('attempt')) : logs[0];
  if (!log) return { key, logs, problems };
  const page = Math.min(log.lastPage, Math.max(log.firstPage, parseInt(query.get('page'), 10) || 0));
  const { text } = await request(address('logs', { server: log.server, id: log.id, page }), {}, TIMEOUT);
  return { key, logs, problems, log, page, text };
}

function draw(loaded) {
  if (loaded === shown) return;
  shown = loaded;
  const { logs, problems, log, page, text = '' } = loaded;
  document.title = `Logs of ${name} · Highlander`;
  children($('name'), [h('a', { href: workloadAddress({ type, namespace, name }) }, fullName({ namespace, name }))]);
  setText('problems', problems.join('; '));
  setText('note', log ? '' : 'No log was found. The program has printed nothing, or its log has been deleted.');
  setText('output', plainLog(text));
  $('output').scrollTop = 0;
  children($('attempt'), logs.map((each) => h('option', { value: each.attempt, 'data-key': each.id },
    [timestamp(each.startedAt).textContent, each.run, `on ${each.server}`].filter(Boolean).join(' '))));
  $('attempt').value = log?.attempt ?? '';
  $('attempt').hidden = logs.length === 0;
  $('download').hidden = !log;
  children($('pages'), [log ? pager({ page: page - log.firstPage + 1, pageSize: 1, matches: log.lastPage - log.firstPage + 1 }, 'the log') : '']);
  if (log) Object.assign($('download'), { href: address('logs', { server: log.server, id: log.id }), download: `${log.run || name}.log` });
}

function change(parameters) {
  for (const [key, value] of Object.entries(parameters)) {
    if (value) query.set(key, value);
    else query.delete(key);
  }
  history.replaceState(null, '', `?${query}`);
  refresh();
}

$('until').value = query.get('until') ?? '';
$('until').addEventListener('change', () => change({ until: $('until').value, run: '', attempt: '', page: '' }));
$('attempt').addEventListener('change', () => change({ attempt: $('attempt').value, page: '' }));
$('pages').addEventListener('click', (event) => {
  const page = event.target.closest('button')?.dataset.page;
  if (page) change({ attempt: shown.log.attempt, page: shown.log.firstPage + Number(page) - 1 });
});

open({ load, draw });
