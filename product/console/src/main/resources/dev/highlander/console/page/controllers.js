// The page of controllers, Raft members and clusters.

import { stepDown } from './actions.js';
import { leaderCard } from './leader.js';
import { $, api, now, open, session } from './link.js';
import { children } from './morph.js';
import { table } from './table.js';
import { ago, badge, h, when } from './view.js';

/** Milliseconds without a response after which a Raft member is shown as unreachable. */
const UNREACHABLE = 2000;
const ROLE_TONES = { leader: 'good', stopped: 'care', unreachable: 'bad' };

const named = (name, self, what) => [h('span', { class: 'name' }, name), self ? h('span', { class: 'quiet' }, ` (this ${what})`) : ''];

function draw([{ controllers, clusters, raft }, changes], summary) {
  const self = summary.controller;
  document.title = `Controllers · ${self.id} · Highlander`;
  children($('leader'), [leaderCard(summary, self.isLeader ? stepDown(self.id) : '')]);
  const standbys = controllers.filter((c) => c.role === 'standby').length;
  $('controllers-tally').textContent = `${standbys} ${standbys === 1 ? 'standby' : 'standbys'}`;
  children($('controllers'), [controllerTable(controllers, self, raft),
    session.role === 'operate' && self.leader && !self.isLeader ? h('p', { class: 'empty' }, `To move leadership, open the console of ${self.leader}.`) : '']);
  $('raft-panel').hidden = !raft;
  if (raft) drawRaft(raft);
  children($('clusters'), [table([
    { title: 'Name', cell: (c) => named(c.name, c.self, 'cluster') },
    { title: 'Role', style: 'badge', cell: (c) => badge(c.active ? 'good' : '', c.active ? 'active' : 'passive') },
    { title: 'API server', cell: (c) => (c.healthy === null ? 'unknown' : c.healthy ? 'healthy' : badge('bad', 'unhealthy')) }],
  clusters, { caption: 'Clusters', empty: 'No cluster is known.', key: (c) => c.name })]);
  children($('history'), [changes.length ? h('ol', { class: 'log', tabindex: 0, 'aria-label': 'Leader changes' }, changes.map(changeItem))
    : h('p', { class: 'empty' }, 'The leader has not changed.')]);
}

function controllerTable(controllers, self, raft) {
  const unreachable = (c) => c.role === 'standby' && raft?.members.some((m) => m.id === c.id && m.silent > UNREACHABLE);
  return table([
    { title: 'ID', cell: (c) => [named(c.id, c.self, 'controller'), c.note ? h('span', { class: 'note' }, c.note) : ''] },
    { title: 'Role', style: 'badge', cell: (c) => (unreachable(c) ? badge('bad', 'unreachable') : badge(ROLE_TONES[c.role] ?? '', c.role)) },
    { title: 'Actions', style: 'end', cell: (c) => h('span', { class: 'acts' }, self.isLeader && c.role === 'standby' && !unreachable(c) ? stepDown(self.id, c.id) : '') }],
  controllers, { caption: 'Controllers, the leader first', empty: 'No controller is known.', key: (c) => c.id });
}

/** Only the Raft leader knows a member's lag and last contact; elsewhere both are negative. */
function drawRaft(raft) {
  const voters = raft.members.filter((m) => m.votes).length;
  const role = (m) => {
    if (m.id === raft.leader) return badge('good', 'leader');
    if (m.silent > UNREACHABLE) return badge('bad', 'unreachable');
    return m.votes ? badge('', m.id === raft.node ? raft.role : 'follower') : badge('care', 'non-voting');
  };
  $('raft-tally').textContent = [`term ${raft.term}`, raft.leader ? '' : 'no leader', voters ? `quorum ${Math.floor(voters / 2) + 1} of ${voters}` : '',
    raft.committed < 0 ? '' : `commit index ${raft.committed}`].filter(Boolean).join(' · ');
  children($('raft'), [table([
    { title: 'Member', cell: (m) => named(m.id, m.id === raft.node, 'member') },
    { title: 'Role', style: 'badge', cell: role },
    { title: 'Address', cell: (m) => m.address },
    { title: 'Lag (entries)', style: 'num', cell: (m) => (m.behind < 0 ? '–' : String(m.behind)) },
    { title: 'Last contact', style: 'num', cell: (m) => (m.silent < 0 || m.id === raft.leader ? '–' : ago(m.silent)) }],
  raft.members, { caption: 'Raft members', empty: 'No members yet.', key: (m) => m.id }),
  raft.waiting ? h('p', { class: 'empty' }, `Waiting: ${raft.waiting}`) : '']);
}

function changeItem(c) {
  return h('li', {},
    h('time', { datetime: c.timestamp, title: new Date(c.timestamp).toLocaleString() }, when(c.timestamp, now())),
    h('p', { class: 'what' }, c.to ? [h('b', {}, c.to), ' became leader', c.epoch ? ` with epoch ${c.epoch}` : ''] : h('b', {}, 'No leader')),
    h('p', { class: 'more' }, [c.reason, c.from ? `previous: ${c.from}` : ''].filter(Boolean).join(' · ')));
}

open({ load: async () => [await api('/api/controllers'), await api('/api/history')], draw });
