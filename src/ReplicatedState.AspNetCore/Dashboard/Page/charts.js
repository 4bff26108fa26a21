// Draws throughput and latency. The time axis grows with the samples, up to five minutes.

import { byId, html, show, svg } from './dom.js';
import { count, duration, short, unknown } from './format.js';

const spansMs = [30_000, 60_000, 120_000, 300_000];
const margin = { left: 40, right: 4, top: 8, bottom: 22 };
let samples = [];

export function clearCharts() {
  samples = [];
}

export function addSample(rates) {
  const at = performance.now();
  samples = [...samples.filter(sample => at - sample.at < spansMs.at(-1)), { at, ...rates }];
  show('throughput', rates.perSecond === null ? unknown : `${count(rates.perSecond)}/s`,
    rates.failedPerSecond > 0 && html('small', { class: 'bad' }, `${short(rates.failedPerSecond)}/s failed`));
  show('latency', rates.latencyMs === null ? unknown : `${short(rates.latencyMs)} ms`);
  drawCharts();
}

export function drawCharts() {
  if (samples.length === 0) return;
  draw('throughput-chart', 'calls a second', sample => sample.perSecond);
  draw('latency-chart', 'milliseconds', sample => sample.latencyMs);
}

function draw(id, unit, valueOf) {
  const { width, height } = byId(id).getBoundingClientRect();
  const now = samples.at(-1).at;
  const spanMs = spansMs.find(span => span >= now - samples[0].at);
  const peak = Math.max(...samples.map(sample => valueOf(sample) ?? 0));
  const ceiling = roundUp(peak || 1);
  const right = width - margin.right;
  const x = sample => right - (now - sample.at) / spanMs * (right - margin.left);
  const y = value => height - margin.bottom - value / ceiling * (height - margin.top - margin.bottom);
  const grid = [0, ceiling / 2, ceiling].flatMap(value => [
    svg('line', { x1: margin.left, x2: right, y1: y(value), y2: y(value) }),
    svg('text', { x: margin.left - 8, y: y(value) + 4, 'text-anchor': 'end' }, short(value)),
  ]);
  const curves = runsOf(valueOf).flatMap(run => {
    const path = `M${run.map(sample => `${x(sample)},${y(valueOf(sample))}`).join('L')}`;
    return [
      svg('path', { class: 'area', d: `${path}V${y(0)}H${x(run[0])}Z` }),
      svg('path', { class: 'curve', d: path }),
      svg('circle', { cx: x(run.at(-1)), cy: y(valueOf(run.at(-1))), r: 3 }),
    ];
  });
  byId(id).setAttribute('aria-label', `At most ${short(peak)} ${unit} in the last ${duration(spanMs)}`);
  show(id, ...grid, ...curves,
    svg('text', { x: margin.left, y: height - 4 }, `${duration(spanMs)} ago`),
    svg('text', { x: right, y: height - 4, 'text-anchor': 'end' }, 'now'));
}

/** Splits the samples where a value is unknown, so that the curve has a gap there. */
function runsOf(valueOf) {
  const runs = [[]];
  for (const sample of samples) {
    if (valueOf(sample) === null) runs.push([]);
    else runs.at(-1).push(sample);
  }
  return runs.filter(run => run.length > 0);
}

function roundUp(value) {
  const power = 10 ** Math.floor(Math.log10(value));
  return power * ([1, 2, 3, 4, 6, 8].find(step => step * power >= value) ?? 10);
}
