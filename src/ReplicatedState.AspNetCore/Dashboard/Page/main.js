// Follows the node's stream, and shows one of four states: live, paused, signed out, or without its node.

import { offerActions, withdrawActions } from './actions.js';
import { frames, hasCredential, Refusal, useCredential } from './api.js';
import { addSample, clearCharts, drawCharts } from './charts.js';
import { byId, html, show, showOptions } from './dom.js';
import { clock } from './format.js';
import { figuresOf, membersOf, ratesBetween } from './model.js';
import { showCommands, showEvents, showLog, showMembers, showSummary } from './panels.js';
import { showTopology } from './topology.js';

const retryMs = 1000;
let following = new AbortController();
let last = null;

const chosenGroup = () => new URLSearchParams(location.hash.slice(1)).get('group');

async function follow() {
  following.abort();
  following = new AbortController();
  const { signal } = following;
  clearCharts();
  withdrawActions();
  // A browser opens only six connections to a node, so a hidden tab gives its own back.
  if (document.hidden) return showState('Paused', '');
  while (!signal.aborted) {
    const error = await showFrames(signal).catch(error => error);
    if (signal.aborted) return;
    withdrawActions();
    // A node that can't reach the issuer of tokens still takes an API key.
    const lacksKeys = error?.code === 'CONSENSUS_UNREACHABLE' && hasCredential();
    if (error?.status === 401 || error?.status === 403 || lacksKeys) return askForCredential(error);
    showLoss(error);
    await new Promise(resolve => setTimeout(resolve, retryMs));
  }
}

async function showFrames(signal) {
  let before = null;
  for await (const frame of frames(chosenGroup(), signal)) {
    if (signal.aborted) return;
    const members = membersOf(frame);
    last = { node: frame.node, members, path: frame.path, at: Date.now() };
    showHeader(frame);
    showSummary(frame);
    showTopology(members);
    showMembers(members);
    showCommands(frame);
    showLog(frame);
    showEvents(frame);
    offerActions(frame, members);
    addSample(ratesBetween(before, frame));
    before = frame;
  }
}

function showHeader(frame) {
  const own = figuresOf(frame, frame.node);
  show('cluster', frame.cluster.id);
  show('source', `ReplicatedState · seen from ${frame.node}`, hasCredential() && ` · signed in as ${frame.caller}`);
  showOptions('group', [...new Set([...own.replicas.map(replica => replica.group), frame.group])], frame.group);
  showState('Live', 'good');
  // A node that leaves, or waits for its cluster, has no row in which that could stand.
  if (frame.leaving.length > 0) showAlarm(`The removal of ${frame.leaving.join(', ')} hasn't ended. The quorum may need it until then.`);
  else if (frame.cluster.nodes.some(node => node.id === frame.node)) showAlarm();
  else showAlarm(own.trouble ?? `${frame.node} is no member of a cluster.`);
}

function showLoss(error) {
  showState('Disconnected', 'bad');
  if (error instanceof Refusal && error.status < 500) {
    showAlarm(error.message, chosenGroup() && html('a', { href: '#' }, 'Show the first group'));
    return;
  }
  // Members that listen only on their own computers all advertise the address of the node that is gone.
  const own = last?.members.find(member => member.isSelf)?.httpAddress;
  const links = (last?.members ?? [])
    .filter(member => member.httpAddress !== own && /^https?:\/\//.test(member.httpAddress))
    .map(member => html('a', { href: member.httpAddress + last.path + location.hash }, member.id));
  showAlarm(
    html('b', {}, `${last?.node ?? 'The node'} doesn't answer.`),
    last && ` This page shows what it knew at ${clock(last.at)}; the cluster may still be working.`,
    ' Reconnecting…', links.length > 0 && ' Or open another member:', ...links);
}

function askForCredential(refusal) {
  show('sign-in-error', (hasCredential() || refusal.status === 403) && refusal.message);
  useCredential(null);
  last = null;
  show('source');
  showState('Signed out', '');
  showAlarm();
  byId('sign-in').hidden = false;
  byId('credential').focus();
}

function showState(state, tone) {
  document.title = `${byId('cluster').textContent} · ${state === 'Live' ? last.node : state}`;
  show('connection', state);
  byId('connection').className = `badge ${tone}`;
  byId('dashboard').classList.toggle('stale', state !== 'Live');
  byId('dashboard').hidden = byId('group-choice').hidden = last === null;
  byId('sign-out').hidden = !hasCredential();
  byId('sign-in').hidden = true;
}

function showAlarm(...content) {
  byId('alarm').hidden = content.length === 0;
  show('alarm', ...content);
}

byId('sign-in').onsubmit = event => {
  event.preventDefault();
  useCredential(byId('credential').value);
  event.target.reset();
  follow();
};
byId('sign-out').onclick = () => location.reload();
byId('group').onchange = event => { location.hash = new URLSearchParams({ group: event.target.value }); };
addEventListener('hashchange', follow);
document.addEventListener('visibilitychange', () => byId('sign-in').hidden && follow());
addEventListener('resize', drawCharts);
follow();
