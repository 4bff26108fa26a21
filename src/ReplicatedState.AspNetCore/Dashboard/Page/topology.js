// Draws the members on a ring, with a line from the leader to each of the others.

import { byId, show, svg } from './dom.js';
import { count } from './format.js';

const box = { width: 144, height: 84 };
const nameLengthMax = 13;

export function showTopology(members) {
  // Neighbours are a box's diagonal apart, so that no two boxes overlap.
  const radius = members.length < 2 ? 0 : Math.max(130, Math.hypot(box.width, box.height) / 2 / Math.sin(Math.PI / members.length));
  const placed = members.map((member, i) => {
    const angle = 2 * Math.PI * i / members.length;
    return { ...member, x: -radius * Math.sin(angle), y: -radius * Math.cos(angle) };
  });
  const leader = placed.find(member => member.role === 'leader');
  const links = placed.filter(member => leader && member !== leader).map(member => link(leader, member));
  const width = Math.max(400, 2 * radius + box.width + 4);
  const top = -radius - box.height / 2 - 16;
  const bottom = Math.max(0, ...placed.map(member => member.y)) + box.height / 2 + 16;
  byId('topology').setAttribute('viewBox', `${-width / 2} ${top} ${width} ${bottom - top}`);
  byId('topology').setAttribute('aria-label', members.map(member => `${member.id}: ${stateOf(member)}`).join(', '));
  show('topology', ...links, ...placed.map(card));
}

const stateOf = member => member.isConnected ? member.role : 'unreachable';

function link(from, to) {
  const style = from.isConnected && to.isConnected ? 'accent' : 'bad unreachable';
  return svg('line', { class: style, x1: from.x, y1: from.y, x2: to.x, y2: to.y });
}

function card(member) {
  const state = stateOf(member);
  const tone = state === 'leader' && member.tone !== 'bad' ? 'accent' : member.tone;
  // The names of a cluster's members usually differ at their ends.
  const name = member.id.length > nameLengthMax ? `…${member.id.slice(1 - nameLengthMax)}` : member.id;
  const facts = [['term', member.term], ['lag', member.lag]].filter(([, value]) => value != null);
  return svg('g', { class: `${state} ${tone}`, transform: `translate(${member.x} ${member.y})` },
    svg('title', {}, `${member.id}: ${member.health}`),
    svg('rect', { x: -box.width / 2, y: -box.height / 2, rx: 14, ...box }),
    svg('text', { class: 'name', y: -13 }, name),
    svg('text', { class: 'role', y: 7 }, state),
    svg('text', { y: 26 }, facts.map(([fact, value]) => `${fact} ${count(value)}`).join(' · ')));
}
