// Numbers and times as text. An unknown value is a dash, never a zero.

export const unknown = '–';

export const count = value => value?.toLocaleString('en-US', { maximumFractionDigits: 0 }) ?? unknown;

export const short = value => value.toLocaleString('en-US', { notation: 'compact', maximumSignificantDigits: 3 });

export const clock = time => new Date(time).toLocaleTimeString('en-GB');

export function duration(ms) {
  if (ms == null) return unknown;
  const [unit, size] = [['d', 86_400_000], ['h', 3_600_000], ['min', 60_000]].find(([, size]) => ms >= 2 * size) ?? ['s', 1000];
  return `${Math.floor(ms / size)} ${unit}`;
}
