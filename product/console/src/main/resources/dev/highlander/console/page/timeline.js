// A workload's ownership timeline: the verdict, a chart, and a table of the same periods. Both show one page of periods.

import { runTone } from './runs.js';
import { pager, table } from './table.js';
import { badge, duration, h, svg, timestamp } from './view.js';

const PAGE_SIZE = 10;
const VERDICTS = {
  'no-overlap': { tone: 'good', label: 'No overlap', answer: 'no' },
  overlap: { tone: 'bad', label: 'Overlap', answer: 'yes' },
  unconfirmed: { tone: 'care', label: 'Unconfirmed', answer: 'cannot be ruled out' },
  concurrent: { tone: '', label: 'Concurrent', answer: 'allowed by its spec' },
  unknown: { tone: '', label: 'Unknown', answer: 'unknown' },
};
const TYPES = {
  held: { tone: 'good', label: 'Held' },
  gap: { tone: 'care', label: 'Gap' },
  idle: { tone: '', label: 'Idle' },
  overlap: { tone: 'bad', label: 'Overlap' },
  unknown: { tone: '', label: 'Unknown' },
};
/** Reasons for which a lease ends although nobody asked for that. */
const FAILURES = ['expired', 'renewal-failed', 'crashed'];
/** A container's reasons for an exit that is a failure. */
const FAILED_EXITS = ['Error', 'OOMKilled', 'StartError', 'ContainerCannotRun'];
/** The share of the chart that a period takes if one of its ends was not observed. */
const OPEN_END = 0.04;
/** Pixels, for a guess whether a label fits its bar. */
const LANE_MARGIN = 260;
const CHARACTER = 8;

export const verdict = (t) => VERDICTS[t.verdict] ?? VERDICTS.unknown;
const typeOf = (period) => (period.result ? { tone: runTone(period), label: period.result } : TYPES[period.type] ?? TYPES.unknown);

/** The outcome of a period that has ended, where it is known. A lease does not tell it, but a cron job's history does. */
function resultOf(entry, attempts) {
  if (entry.type !== 'held' || entry.ongoing) return undefined;
  const ofPod = attempts.filter((attempt) => attempt.pod === entry.pod);
  if (ofPod.length === 1 && ofPod[0].result !== 'Running') return ofPod[0].result;
  return FAILED_EXITS.includes(entry.reason) ? 'Failed' : undefined;
}

/** scheduled: whether it is a cron job's, whose gaps are no outages; attempts: those of its history. */
export function timeline(t, { page: wanted, now, width, scheduled, attempts }) {
  const page = Math.max(1, Math.min(wanted, Math.ceil(t.entries.length / PAGE_SIZE)));
  const periods = t.entries.slice((page - 1) * PAGE_SIZE, page * PAGE_SIZE).map((entry) => ({ ...entry,
    type: scheduled && entry.type === 'gap' ? 'idle' : entry.type,
    result: resultOf(entry, attempts),
    start: entry.from ? Date.parse(entry.from) : null,
    end: entry.to ? Date.parse(entry.to) : entry.ongoing ? now : null }));
  const overlapPage = Math.floor(t.entries.findIndex((entry) => entry.type === 'overlap') / PAGE_SIZE) + 1;
  return [
    h('p', { class: 'verdict' }, badge(verdict(t).tone, verdict(t).label), ' ', t.summary, ' ',
      overlapPage > 0 && overlapPage !== page ? h('button', { class: 'act', type: 'button', 'data-page': overlapPage }, 'Show the latest overlap') : ''),
    chart(periods, now, width),
    periods.length ? periodTable(periods) : '',
    pager({ page, pageSize: PAGE_SIZE, matches: t.entries.length }, 'the timeline')];
}

const length = (p) => (p.start === null || p.end === null ? 'unknown' : duration(p.end - p.start));
const pods = (p) => p.pod.replaceAll(',', ', ');

function periodTable(periods) {
  const clusters = new Set(periods.map((p) => p.cluster).filter(Boolean));
  const millis = periods.some((p) => p.start % 1000);
  return table([
    { title: 'Period', cell: (p) => h('div', { class: 'period' }, badge(typeOf(p).tone, typeOf(p).label),
      h('div', {}, h('span', { class: 'name' }, pods(p)), p.slot && !p.pod ? h('span', { class: 'name' }, p.slot) : '',
        FAILURES.includes(p.reason) ? [' ', badge('care', 'Warning')] : '',
        p.message || p.reason ? h('span', { class: 'note' }, p.message || p.reason) : '')) },
    { title: 'Node', cell: (p) => p.node },
    ...(clusters.size > 1 ? [{ title: 'Cluster', cell: (p) => p.cluster }] : []),
    { title: 'Epoch', style: 'num', cell: (p) => (p.epoch === null ? '' : String(p.epoch)) },
    { title: 'From', cell: (p) => (p.from ? timestamp(p.from, millis) : 'unknown') },
    { title: 'To', cell: (p) => (p.to ? timestamp(p.to, millis) : p.ongoing ? 'now' : 'unknown') },
    { title: 'Duration', style: 'num', cell: length }],
  periods, { caption: 'Who held the workload, newest first' });
}

/** One lane for each pod and node, then one for each kind of period without a single holder. */
function chart(periods, now, width) {
  const drawn = periods.filter((p) => p.start !== null || p.end !== null).reverse();
  if (drawn.length === 0) return '';
  const times = drawn.flatMap((p) => [p.start, p.end]).filter((time) => time !== null);
  const first = Math.min(...times);
  const last = Math.max(...times, first + 1000);
  const stub = (last - first) * OPEN_END;
  const bars = drawn.map((p) => ({ period: p, from: p.start ?? p.end - stub, to: p.end ?? p.start + stub }));
  const left = Math.min(first, ...bars.map((b) => b.from));
  const right = Math.max(last, ...bars.map((b) => b.to));

  const lanes = new Map();
  for (const b of bars.sort((x, y) => Number(y.period.type === 'held') - Number(x.period.type === 'held'))) {
    const p = b.period;
    const label = p.type === 'held' ? [p.pod, p.node] : [typeOf(p).label, p.slot];
    const key = JSON.stringify(label);
    if (!lanes.has(key)) lanes.set(key, { label, held: p.type === 'held', bars: [] });
    lanes.get(key).bars.push(bar(p, (b.from - left) / (right - left), Math.max(0, b.to - b.from) / (right - left), Math.max(width - LANE_MARGIN, width * 0.7)));
  }
  return h('div', { class: 'chart', role: 'img', 'aria-label': 'Chart of the periods in the table below' },
    [...lanes.values()].map((lane) => [
      h('p', { class: 'lane-label' }, h('span', { class: lane.held ? 'name' : undefined }, lane.label[0]), ' ', h('small', {}, lane.label[1])),
      svg('svg', { class: 'lane' }, lane.bars)]),
    h('p', { class: 'axis' }, timestamp(left), timestamp((left + right) / 2), right === now ? h('span', {}, 'now') : timestamp(right)));
}

function bar(p, x, share, laneWidth) {
  const percent = (value) => `${(100 * value).toFixed(3)}%`;
  const open = p.start === null || p.end === null;
  const labels = p.type !== 'held' ? [length(p)] : p.epoch === null ? [] : [`epoch ${p.epoch}`, String(p.epoch)];
  const label = open ? undefined : labels.find((text) => (text.length + 1) * CHARACTER < share * laneWidth);
  return svg('g', { class: `bar ${p.type} ${typeOf(p).tone}${open ? ' open' : ''}` },
    svg('title', {}, [typeOf(p).label, pods(p), p.epoch === null ? '' : `epoch ${p.epoch}`, length(p)].filter(Boolean).join(' · ')),
    svg('rect', { x: percent(x), width: percent(Math.max(share, 0.0005)), y: 2, height: 20, rx: 2 }),
    label ? svg('text', { x: percent(x + share / 2), y: 16 }, label) : '');
}
