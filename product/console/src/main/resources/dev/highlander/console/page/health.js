// The overview's top card: the workloads' health, counts that filter the list, and the leader.

import { tenantPauseAction, unpause } from './actions.js';
import { h, trouble } from './view.js';

const number = (n) => n.toLocaleString('en');

/** A workload that has only just begun to start is not counted as unhealthy. */
export const unhealthyOf = (counts) => counts.unhealthy - counts.starting;

function headline(counts) {
  const { workloads, healthy, starting, suspended } = counts;
  const unhealthy = unhealthyOf(counts);
  if (workloads === 0) return 'No workloads';
  if (starting && !unhealthy) return `${number(starting)} ${starting === 1 ? 'workload is' : 'workloads are'} starting`;
  if (workloads === 1) return `The workload is ${unhealthy ? 'unhealthy' : suspended ? 'suspended' : 'healthy'}`;
  if (suspended && !unhealthy) return `${number(healthy)} ${healthy === 1 ? 'workload is' : 'workloads are'} healthy, and ${number(suspended)} suspended`;
  return unhealthy ? `${number(unhealthy)} of ${number(workloads)} workloads ${unhealthy === 1 ? 'is' : 'are'} unhealthy` : `All ${number(workloads)} workloads are healthy`;
}

/** query: the URL's parameters, which determine the selected count. */
export function healthCard(counts, { controller: c, ready, tenantPause }, query, orphanedPauses) {
  const unhealthy = unhealthyOf(counts);
  const count = (label, n, tone, name, value) => h('button', { class: `count ${n ? tone : ''}`, type: 'button', 'data-name': name, 'data-value': value,
    'aria-pressed': String(query.get(name) === value) }, h('b', {}, number(n)), ' ', label);
  const problems = [c.state === 'Normal' ? '' : 'This controller is degraded.', c.lastError,
    c.state === 'Normal' && !ready.ready ? `This controller is not ready: ${ready.reason}.` : ''].filter(Boolean).join('\n');
  return h('section', { class: `leader health ${counts.failed ? 'bad' : unhealthy || counts.atRisk ? 'care' : ''}`, 'aria-labelledby': 'health-title' },
    h('h1', { id: 'health-title', 'aria-live': 'polite', 'data-claim': 'The state is unknown' }, headline(counts), counts.atRisk ? `; ${number(counts.atRisk)} at risk` : ''),
    h('p', { class: 'leader-line' }, h('a', { href: '/controllers' }, c.isLeader || c.leader ? 'Leader' : c.store.connected ? 'No leader' : 'Leader unknown'),
      c.isLeader || c.leader ? [': ', h('b', {}, c.isLeader ? c.id : c.leader), c.isLeader ? ', this controller' : '; this controller is a standby'] : ''),
    h('div', { class: 'counts', role: 'group', 'aria-label': 'Counts that filter the workloads' },
      count('healthy', counts.healthy, 'good', 'health', 'healthy'),
      count('unhealthy', unhealthy, 'care', 'health', 'unhealthy'),
      count('of them failed', counts.failed, 'bad', 'health', 'failed'),
      counts.suspended ? count('suspended', counts.suspended, '', 'health', 'suspended') : '',
      counts.guarded ? [
        count('unguarded', counts.workloads - counts.guarded, '', 'guard', 'unguarded'),
        count('guarded', counts.guarded, '', 'guard', 'guarded'),
        count('of them at risk', counts.atRisk, 'care', 'guard', 'at-risk')] : '',
      counts.failedOver ? count('failed over in the last hour', counts.failedOver, 'care', 'guard', 'failed-over') : '',
      counts.guarded || tenantPause ? tenantPauseAction(c.tenant, tenantPause) : ''),
    orphanedPauses.map((w) => h('p', { class: 'cause care' },
      `The ${w.type} ${w.namespace}/${w.name} no longer exists. Its pause would apply to a new one of that name. `, unpause(w))),
    problems ? trouble(problems) : '');
}
