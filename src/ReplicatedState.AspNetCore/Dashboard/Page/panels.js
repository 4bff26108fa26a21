// Shows the summary, the tables and the events.

import { byId, html, show } from './dom.js';
import { clock, count, duration, unknown } from './format.js';
import { replicaOf } from './model.js';

export function showSummary({ cluster, quorum, node }) {
  const spare = quorum.nodes_until_loss;
  const [tone, state, note] = {
    healthy: ['good', 'Healthy', `Can lose ${spare} ${spare === 1 ? 'voter' : 'voters'}`],
    at_risk: ['warn', 'At risk', 'Can lose no voter'],
    no_quorum: ['bad', 'No quorum', quorum.has_quorum ? 'No majority can store commands' : `${node} hears no majority`],
  }[quorum.status];
  byId('quorum').className = tone;
  show('quorum', state);
  show('quorum-note', note);
  show('leader', cluster.leader ?? 'None');
  show('term', `Term ${count(cluster.term)}`);
  show('connected', `${cluster.active_nodes} of ${cluster.total_nodes}`);
  show('voters', `A quorum is ${quorum.quorum_size} of ${quorum.total_nodes}`);
  show('commit', count(cluster.commit_index));
  show('applied', `${count(cluster.last_applied)} applied here`);
}

export function showMembers(members) {
  showTable('members', members, 'This node belongs to no cluster yet.', [
    column('Member', member => [html('b', {}, member.id), member.isSelf && ' (this node)', detail(member.labels)]),
    column('Health', member => [html('span', { class: `badge ${member.tone}` }, member.health), detail(member.trouble)]),
    column('Role', member => member.role),
    column('Address', member => member.address),
    numbers('Term', member => member.term),
    numbers('Applied', member => member.applied),
    numbers('Lag', member => member.lag),
    column('Uptime', member => duration(member.uptimeMs), 'number'),
    column('Release', member => member.version ?? unknown, 'number'),
  ]);
}

export function showCommands({ commands, machine }) {
  showTable('commands', commands, "This node doesn't run the machine.", [
    column('Command', command => html('b', {}, command.name)),
    numbers('Succeeded', command => command.succeeded),
    numbers('Rejected', command => command.rejected),
    numbers('Failed', command => command.failed),
  ]);
  const facts = [
    ['Machine version', machine?.version],
    ['Client sessions', machine?.sessions],
    ['Scheduled commands', machine?.timers],
    ['Idempotency keys', machine?.idempotency_keys],
  ];
  show('machine', ...facts.map(([name, value]) => html('div', {}, html('dt', {}, name), html('dd', {}, count(value)))));
}

export function showLog(frame) {
  const replica = replicaOf(frame, frame.node);
  const rows = frame.log.flatMap((entry, i) => {
    const skipped = i === 0 ? 0 : entry.index - frame.log[i - 1].index - 1;
    return skipped > 0 ? [`${count(skipped)} more`, entry] : [entry];
  });
  show('log-range', replica?.snapshot_index ? `Snapshot at ${count(replica.snapshot_index)}` : 'No snapshot yet');
  showTable('log', rows, 'No entries.', [
    column('Index', entry => count(entry.index)),
    column('Entry', entry => [
      entry.command ? html('b', {}, entry.command) : entry.kind.replaceAll('_', ' '),
      entry.index > frame.cluster.commit_index && ' (uncommitted)',
    ]),
    numbers('Term', entry => entry.term),
    numbers('Bytes', entry => entry.bytes),
    column('Time', entry => Date.parse(entry.time) > 0 ? clock(entry.time) : unknown, 'number'),
  ]);
}

export function showEvents({ events }) {
  const items = events.toReversed().map(event => {
    const [tone, text] = describe(event);
    return html('li', { class: tone },
      html('span', {}, html('b', {}, event.node_id), ` ${text}`, detail(event.reason)),
      html('time', { datetime: event.time, title: new Date(event.time).toLocaleString() }, clock(event.time)));
  });
  show('events', ...items, items.length === 0 && html('li', {}, 'No events.'));
}

const describe = ({ kind, term, index }) => ({
  leader_elected: ['accent', `leads in term ${count(term)}`],
  leader_lost: ['warn', 'no longer leads'],
  member_added: ['', 'is a member'],
  member_removed: ['', 'was removed'],
  member_promoted: ['', 'became a voter'],
  member_unreachable: ['bad', 'is unreachable'],
  member_reachable: ['good', 'is reachable'],
  node_started: ['', 'started'],
  node_unhealthy: ['bad', 'is unhealthy'],
  node_healthy: ['good', 'is healthy again'],
  snapshot_created: ['', `wrote a snapshot at ${count(index)}`],
  snapshot_installed: ['', `installed a snapshot at ${count(index)}`],
  quarantine_started: ['bad', 'is in quarantine'],
  quarantine_ended: ['good', 'left quarantine'],
})[kind] ?? ['', kind.replaceAll('_', ' ')];

const detail = text => text && html('small', {}, text);

const column = (title, cell, style = '') => ({ title, cell, style });

const numbers = (title, value) => column(title, row => count(value(row)), 'number');

/** A row that is a string becomes a note across all columns. */
function showTable(id, rows, whenEmpty, columns) {
  const cellsOf = row => typeof row === 'string'
    ? [html('td', { class: 'note', colspan: columns.length }, row)]
    : columns.map(({ title, cell, style }) => html('td', { class: style, 'data-label': title }, ...[cell(row)].flat()));
  show(id,
    html('thead', {}, html('tr', {}, ...columns.map(({ title, style }) => html('th', { class: style, scope: 'col' }, title)))),
    html('tbody', {}, ...(rows.length > 0 ? rows : [whenEmpty]).map(row => html('tr', {}, ...cellsOf(row)))));
}
