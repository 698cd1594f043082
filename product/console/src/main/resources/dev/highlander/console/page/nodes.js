// What the loss of one node would do. The chosen node is kept in the address.

import { $, addressed, api, open, refresh, setAddress, setText } from './link.js';
import { children } from './morph.js';
import { table } from './table.js';
import { badge, causeAndRemedy, fullName, h } from './view.js';

/** A prediction reads the cluster, so it is not repeated with every poll. */
const VALIDITY = 30000;
const TIMEOUT = 30000;
const TONES = { 'stays-down': 'bad', stops: 'bad', moves: 'care', unknown: '' };
const COLUMNS = [
  { title: 'Name', cell: (w) => [fullName(w), h('span', { class: 'note' }, ` ${w.pod} on ${w.node}`)] },
  { title: 'Outcome', style: 'badge', cell: (w) => badge(w.cause ? TONES[w.outcome] : 'good', w.outcome.replace('-', ' ')) },
  { title: 'After', cell: (w) => w.after || '–' },
  { title: 'Guarded', cell: (w) => (w.guarded ? 'yes' : 'no') },
  { title: 'Cause and remedy', style: 'full', cell: causeAndRemedy }];

let last = null;

async function load() {
  const node = addressed('node');
  if (last?.node !== node || performance.now() - last.at > VALIDITY) {
    const prediction = await api(`/api/node-loss?${new URLSearchParams({ node })}`, {}, TIMEOUT);
    const servers = $('servers-link').hidden ? [] : await api('/api/servers');
    last = { ...prediction, servers, node, at: performance.now() };
  }
  return last;
}

function draw({ node, nodes, loss, problem, servers }) {
  const chosen = loss?.node ?? node;
  document.title = 'Nodes · Highlander';
  const down = servers.find((server) => server.name === chosen && ['Unreachable', 'Stopped'].includes(server.state));
  setText('loss-title', down ? `${chosen} is already ${down.state.toLowerCase()}`
    : loss?.summary ?? problem ?? (node ? `No node is called ${node}` : 'This controller sees no nodes'));
  children($('node'), [...new Set([...nodes, chosen])].map((name) => h('option', { value: name, 'data-key': name }, name)));
  if ($('node').value !== chosen) $('node').value = chosen;
  children($('effects'), [table(COLUMNS, loss?.workloads ?? [], { caption: 'Singletons', key: (w) => `${w.namespace}/${w.pod}`,
    empty: loss ? 'No singleton depends on this node.' : 'No prediction.' })]);
}

$('node').addEventListener('change', () => {
  setAddress({ node: $('node').value });
  refresh();
});
open({ load, draw });
