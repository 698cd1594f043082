// The servers of `highlander up`, with their programs.

import { serverActions } from './actions.js';
import { $, api, open, setText } from './link.js';
import { children } from './morph.js';
import { table } from './table.js';
import { badge, fullName, h } from './view.js';

const TONES = { Ready: 'good', Draining: 'care', Drained: '', Stopped: 'care', Unreachable: 'bad' };
const SECONDS = new Intl.NumberFormat('en', { signDisplay: 'exceptZero', minimumFractionDigits: 1, maximumFractionDigits: 1 });

const COLUMNS = [
  { title: 'Name', cell: (s) => [h('span', { class: 'name' }, s.name), s.self ? h('span', { class: 'quiet' }, ' (this server)') : ''] },
  { title: 'State', style: 'badge', cell: (s) => badge(s.startProblem ? 'bad' : TONES[s.state], s.state) },
  { title: 'Version', cell: (s) => s.version },
  { title: 'Clock', style: 'num', cell: (s) => (s.clockOffsetMillis === null ? '–' : `${SECONDS.format(s.clockOffsetMillis / 1000)} s`) },
  { title: 'Programs', style: 'full', cell: programs }];

function programs(server) {
  const lines = server.programs.map((p) => program(p, server));
  if (server.capacityProblem && server.state !== 'Unreachable') lines.unshift(h('div', {}, `If it is lost, ${server.capacityProblem}`));
  if (server.startProblem) lines.unshift(h('div', {}, `Cannot start programs: ${server.startProblem}`));
  return lines.length ? lines : '–';
}

function program(p, server) {
  const notes = [p.run && `run ${p.run}`, p.stopping && 'stopping', server.state === 'Unreachable' && 'state unknown', server.drainRequested && p.staysBecause && `stays, because ${p.staysBecause}`];
  return h('div', {}, fullName(p), ' ', h('span', { class: 'quiet' }, notes.filter(Boolean).join(', ')));
}

function draw(servers) {
  const isReady = (s) => s.state === 'Ready' && !s.startProblem;
  const ready = servers.filter(isReady).length;
  const actions = { title: 'Actions', style: 'end', cell: (s) => serverActions(s, ready === 1 && isReady(s)) };
  document.title = 'Servers · Highlander';
  setText('summary', servers.length === 1 ? `The server is ${servers[0].state.toLowerCase()}` : `${ready} of ${servers.length} servers ${ready === 1 ? 'is' : 'are'} ready`);
  children($('servers'), [table([...COLUMNS, actions], servers, { caption: 'Servers', empty: 'No server has registered yet.', key: (s) => s.name })]);
}

open({ load: () => api('/api/servers'), draw });
