// The card with the leader and this controller's status.

import { fact, h, sinceText, svg, trouble } from './view.js';

export function leaderCard({ controller: c, ready, remaining }, actions = '') {
  const problems = [c.state === 'Normal' ? '' : 'Degraded.', c.lastError].filter(Boolean).join(' ');
  const known = c.isLeader || c.store.connected;
  return h('section', { class: `leader ${c.isLeader ? 'here' : c.leader ? 'elsewhere' : 'none'}`, 'aria-labelledby': 'leader-name' },
    h('p', { class: 'eyebrow' }, c.isLeader ? 'Leader · this controller' : c.leader ? 'Leader · this controller is a standby' : 'Leader'),
    h('h1', { id: 'leader-name', 'aria-live': 'polite', 'data-claim': 'Unknown' }, c.isLeader ? c.id : c.leader || (c.store.connected ? 'No leader' : 'Unknown')),
    h('p', { class: 'leader-line' }, known ? leaderLine(c) : 'This controller cannot reach the lease store.'),
    h('div', { class: 'aside' }, actions, lease(c, remaining)),
    h('dl', { class: 'facts' },
      fact('Epoch', !known ? 'unknown' : c.epoch ? String(c.epoch) : '–'),
      fact('Leader changes', String(c.transitions), { more: c.failovers ? `${c.failovers} by failover` : '' }),
      fact('Lease store', c.store.type, { bad: !c.store.connected, more: storeNote(c.store) }),
      fact('Cluster', c.cluster, { bad: !c.clusterHealthy, more: c.clusterHealthy ? '' : 'unhealthy' }),
      fact('Ready', ready.ready ? 'yes' : 'no', { bad: !ready.ready, more: ready.reason }),
      fact('Uptime', sinceText(c.startedAt, 'span'))),
    problems ? trouble(problems) : '');
}

/** A Raft group's addresses are too long for the card; its members have a table. */
function storeNote({ type, address, connected }) {
  if (!connected) return 'unreachable';
  return type === 'raft' ? '' : address;
}

function leaderLine(c) {
  const line = c.since ? ['for ', sinceText(c.since, 'span')] : [];
  const notes = [['', 'acquired', 'seen'].includes(c.reason) ? '' : `cause: ${c.reason}`,
    c.previousLeader && c.previousLeader !== c.leader ? `previous: ${c.previousLeader}` : ''].filter(Boolean);
  for (const text of notes) line.push(line.length ? ' · ' : '', text);
  return line;
}

function lease(c, remaining) {
  // One poll a second cannot show what remains of a shorter lease.
  if (!c.isLeader || c.timeToLive < 3000) return '';
  const share = Math.min(1, remaining / c.timeToLive);
  return h('div', { class: 'life' },
    svg('svg', { 'aria-hidden': 'true' }, svg('rect', { class: share < 0.34 ? 'low' : undefined, height: '100%', width: `${(100 * share).toFixed(1)}%` })),
    h('p', {}, 'Lease: ', h('b', {}, `${Math.floor(remaining / 1000)} s`), ` of ${c.timeToLive / 1000} s left`));
}
