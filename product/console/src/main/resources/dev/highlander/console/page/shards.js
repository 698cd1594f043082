// Keeps the page of shards up to date.

import { $, ages, api, now, open } from './link.js';
import { children } from './morph.js';
import { colour, load, percent, ring } from './ring.js';
import { eventItem, h, sinceText } from './view.js';

/** The table's row limit; the ring shows all shards. */
const MAX_ROWS = 200;
const TONES = { Running: 'good', Migrating: 'care', Draining: 'care', Terminating: 'care', Pending: 'care', Failed: 'bad', Stalled: 'bad' };
const STATES = { Ready: 'good', Changing: 'care', Ending: 'care', Degraded: 'bad', Stalled: 'bad', Refused: 'bad' };

let state = null;
/** The highlighted shard of each ring, by the config's full name. */
const chosen = new Map();

function draw() {
  if (!state) return;
  const { controller, shards } = state;
  document.title = `${shards.divisions.length ? `${shards.divisions.reduce((sum, one) => sum + one.shards.length, 0)} shards` : 'Shards'} · ${controller.id} · Highlander`;
  $('trouble').textContent = shards.trouble;
  $('trouble').hidden = !shards.trouble;
  $('none').hidden = Boolean(shards.trouble) || shards.divisions.length > 0;
  children($('divisions'), shards.divisions.map(division));
  $('past').hidden = shards.divisions.length === 0 && shards.history.length === 0;
  children($('history'), shards.history.map((event) => eventItem(event, now())));
  $('history-empty').hidden = shards.history.length > 0;
  ages();
}

function division(d) {
  const name = `${d.namespace}/${d.name}`;
  const id = `division-${name.replace(/[^a-z0-9]/g, '-')}`;
  const acting = d.shards.filter((shard) => shard.holder).length;
  return h('section', { class: 'panel division', 'data-key': name, 'aria-labelledby': id },
    h('div', { class: 'panel-head' },
      h('h2', { id }, h('span', { class: 'name' }, h('span', { class: 'ns' }, `${d.namespace}/`), d.name)),
      h('span', { class: `state ${STATES[d.state] ?? ''}` }, d.state.toLowerCase()),
      h('p', { class: 'tally' }, d.strategy)),
    d.trouble ? h('p', { class: 'trouble' }, d.trouble) : '',
    d.trouble && !d.shards.length ? '' : h('div', { class: 'division-body' },
      h('div', { class: 'division-ring' }, ring(d, chosen.get(name)), legend(d)),
      h('div', { class: 'division-rows' }, facts(d, acting), d.shards.length ? table(d, name)
        : h('p', { class: 'empty' }, 'No worker has joined yet.'))));
}

function legend(d) {
  return h('p', { class: 'ring-legend' }, 'Outer ring: key ranges. Inner ring: each worker’s share.',
    d.moves.length ? h('span', { class: 'moving' }, ` ${d.moves.length} ${d.moves.length === 1 ? 'move' : 'moves'} in flight`) : '');
}

function facts(d, acting) {
  const one = (name, value, more) => h('div', {}, h('dt', {}, name), h('dd', {}, value, more ? h('small', {}, ` ${more}`) : ''));
  const deadLetters = d.shards.reduce((sum, shard) => sum + shard.deadLetterCount, 0);
  const [oldest] = d.shards.filter((shard) => shard.waitingSince).sort((a, b) => Date.parse(a.waitingSince) - Date.parse(b.waitingSince));
  return h('dl', { class: 'facts' },
    one('Workers', `${acting} of ${d.wanted}`, `${d.least} to ${d.most}`),
    one('Mean load', percent(d.load), `target ${Math.round(100 * d.scaleDownBelow)}–${Math.round(100 * d.scaleUpAbove)} %`),
    one('Keys', d.keys.toLocaleString()),
    one('Largest share', d.peakToMean ? `${d.peakToMean.toFixed(2)} ×` : '–', 'the mean'),
    deadLetters ? one('Dead letters', deadLetters.toLocaleString()) : '',
    oldest ? one('Oldest waiting', sinceText(oldest.waitingSince, 'ago'), oldest.oldestWaiting) : '',
    d.unowned ? one('Unowned', percent(d.unowned / d.slots)) : '');
}

function table(d, name) {
  const rows = d.shards.map((shard, index) => ({ shard, index }));
  if (rows.length > MAX_ROWS) rows.sort((a, b) => Number(a.shard.state === 'Running') - Number(b.shard.state === 'Running') || b.shard.load - a.shard.load);
  const more = rows.length - MAX_ROWS;
  return [
    h('table', { class: 'rows shards' },
      h('caption', { class: 'unseen' }, `Shards of ${name}, and how busy their workers are`),
      h('thead', {}, h('tr', {}, ['Shard', 'State', 'Load'].map((text) => h('th', { scope: 'col' }, text)),
        ['Share', 'Keys', 'Queued'].map((text) => h('th', { scope: 'col', class: 'num' }, text)), h('th', { scope: 'col' }, 'Heartbeat'))),
      h('tbody', {}, rows.slice(0, MAX_ROWS).map(({ shard, index }) => row(d, name, shard, index)))),
    more > 0 ? h('p', { class: 'empty' }, `And ${more} more, which are less busy; “highlander shards get” lists all.`) : ''];
}

function row(d, name, shard, index) {
  const pressed = chosen.get(name) === shard.name;
  const late = shard.heartbeat && shard.leaseMillis && now() - Date.parse(shard.heartbeat) > shard.leaseMillis;
  const trouble = shard.givenUp.length ? `Dead letters: ${shard.deadLetterCount.toLocaleString()}. Latest: ${shard.givenUp[0]}` : '';
  return h('tr', { 'data-key': shard.name },
    h('td', {}, h('button', { class: 'pick', type: 'button', 'data-config': name, 'data-shard': shard.name, 'aria-pressed': String(pressed), title: 'Show on the ring' },
      h('span', { class: `swatch ${colour(index)}`, 'aria-hidden': 'true' }), h('span', { class: 'name' }, shard.name)),
    shard.holder && shard.holder !== shard.name ? h('span', { class: 'holder' }, shard.holder) : '',
    trouble ? h('span', { class: 'error' }, trouble) : ''),
    h('td', {}, h('span', { class: `state ${TONES[shard.state] ?? ''}` }, shard.state.toLowerCase())),
    h('td', { class: 'load-cell' }, load(shard.load, d), h('span', {}, percent(shard.load))),
    h('td', { class: 'num' }, percent(shard.share)),
    h('td', { class: 'num' }, shard.keys.toLocaleString()),
    h('td', { class: shard.queued ? 'num some' : 'num quiet' }, shard.queued.toLocaleString()),
    h('td', { class: late ? 'late' : 'quiet' }, shard.heartbeat ? sinceText(shard.heartbeat, 'ago') : '–'));
}

$('divisions').addEventListener('click', (event) => {
  const shown = event.target.closest('[data-shard]');
  if (!shown) return;
  const config = shown.dataset.config ?? shown.closest('.division').dataset.key;
  if (chosen.get(config) === shown.dataset.shard) chosen.delete(config);
  else chosen.set(config, shown.dataset.shard);
  draw();
});
open({
  load: () => api('/api/shards'),
  draw: (shards, { controller }) => { state = { controller, shards }; draw(); },
});
