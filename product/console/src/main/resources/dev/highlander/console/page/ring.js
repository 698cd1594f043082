// Draws the hash ring: pure functions from a ShardConfig's status to SVG.

import { svg as s } from './view.js';

/** The size of the palette, after which colours repeat. */
const COLOURS = 12;
const PLACES = 96; // radius of the outer band, which shows the key ranges
const PARTS = 80; // radius of the inner band, which shows each owner's share
const MOVES = 107;

export const colour = (index) => `c${index % COLOURS}`;

function point(radius, turn) {
  const angle = 2 * Math.PI * turn;
  return `${(radius * Math.sin(angle)).toFixed(2)} ${(-radius * Math.cos(angle)).toFixed(2)}`;
}

/** An SVG arc between two fractions of the circle. A full circle needs two arcs. */
function arc(radius, from, to) {
  if (to - from > 0.999) return arc(radius, from, from + 0.5) + arc(radius, from + 0.5, from + 1);
  return `M${point(radius, from)}A${radius} ${radius} 0 ${to - from > 0.5 ? 1 : 0} 1 ${point(radius, to)}`;
}

const places = (spans, slots, radius) => spans.map(({ first, last }) => arc(radius, first / slots, (last + 1) / slots)).join('');

/** The ring's text alternative for screen readers. */
export function altText(division) {
  const parts = division.shards.filter((shard) => shard.share > 0).slice(0, 20).map((shard) => `${shard.name} ${percent(shard.share)}`);
  return `The ring of ${division.namespace}/${division.name}: ${parts.join(', ') || 'nobody owns anything'}${division.unowned ? `; ${percent(division.unowned / division.slots)} without an owner` : ''}.`;
}

export const percent = (part) => `${(100 * part).toFixed(part > 0 && part < 0.0995 ? 1 : 0)} %`;

/** The ring of a ShardConfig; `chosen` is the highlighted shard, if any. */
export function ring(division, chosen) {
  let turn = 0;
  const outer = [];
  const inner = [];
  division.shards.forEach((shard, index) => {
    if (!shard.owned.length) return;
    const kind = `${colour(index)}${!chosen ? '' : chosen === shard.name ? ' chosen' : ' dim'}`;
    outer.push(s('path', { class: `places ${kind}`, d: places(shard.owned, division.slots, PLACES) }));
    inner.push(s('path', { class: `parts ${kind}`, d: arc(PARTS, turn, turn + shard.share), 'data-shard': shard.name },
      s('title', {}, `${shard.name}: ${percent(shard.share)} of the ring`)));
    turn += shard.share;
  });
  const moves = division.moves.map((move) => s('path', { class: `move ${move.step}`, d: places(move.slots, division.slots, MOVES) }));
  const one = division.shards.find((shard) => shard.name === chosen);
  return s('svg', { class: 'ring', viewBox: '-112 -112 224 224', role: 'img', 'aria-label': altText(division) },
    s('circle', { class: 'places empty', r: PLACES }), outer, inner, moves,
    s('text', { class: 'ring-value', y: one ? 2 : 4 }, one ? percent(one.share) : String(division.shards.filter((shard) => shard.holder).length)),
    s('text', { class: 'ring-label', y: 20 }, one ? short(one.name) : division.moves.length ? 'workers, keys move' : 'workers'));
}

const short = (name) => name.length > 20 ? `…${name.slice(-19)}` : name;

/** A load bar, with marks at the thresholds for scaling down and up. */
export function load(part, division) {
  const over = part > division.scaleUpAbove;
  const mark = (at) => s('path', { class: 'mark', d: `M${100 * at} 0V10` });
  return s('svg', { class: `load${over ? ' over' : part < division.scaleDownBelow ? ' under' : ''}`, viewBox: '0 0 100 10', preserveAspectRatio: 'none', 'aria-hidden': 'true' },
    s('rect', { class: 'track', width: 100, height: 10 }), s('rect', { class: 'fill', width: (100 * part).toFixed(1), height: 10 }),
    mark(division.scaleDownBelow), mark(division.scaleUpAbove));
}
