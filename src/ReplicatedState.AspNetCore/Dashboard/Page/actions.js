// The operator's buttons. They call the REST routes, which check the role and write the audit log.

import { post, Refusal } from './api.js';
import { byId, show, showOptions } from './dom.js';
import { count } from './format.js';

let current = null;
let isBusy = false;
let elected = null;

export function offerActions(frame, members) {
  // An outcome such as "n3 was elected" is out of date in a later term.
  if (!isBusy && elected?.group === frame.group && frame.cluster.term > elected.term) show('outcome');
  current = frame;
  const successors = members.filter(member => member.isConnected && member.role === 'follower').map(member => member.id);
  showOptions('successor', successors);
  byId('successor').hidden = successors.length === 0;
  show('refusal', frame.refusal);
  updateButtons();
}

export function withdrawActions() {
  current = null;
  byId('confirmation').close();
  updateButtons();
}

const mayAct = () => current !== null && !current.refusal && !isBusy;

const mayTransfer = () => mayAct() && current.cluster.has_quorum && byId('successor').value !== '';

// A button with the attribute "disabled" would lose the keyboard's focus.
function updateButtons() {
  byId('transfer').setAttribute('aria-disabled', !mayTransfer());
  byId('snapshot').setAttribute('aria-disabled', !mayAct());
}

// The outcome stays while the tab is hidden, the node is lost or another group is shown, so it names its group.
async function act(progress, route, body, describe) {
  const { group } = current;
  report('', `${group}: ${progress}`, true);
  elected = null;
  try {
    const answer = await post(route, group, body);
    if (route === 'leader/transfer') elected = { group, term: answer.term };
    report('good', `${group}: ${describe(answer)}`);
  } catch (error) {
    report('bad', `${group}: ${error instanceof Refusal ? error.message : "The node didn't answer, so the outcome is unknown."}`);
  }
}

function report(tone, text, isUnderWay = false) {
  isBusy = isUnderWay;
  byId('outcome').className = tone;
  show('outcome', text);
  updateButtons();
}

byId('snapshot').onclick = () => {
  if (!mayAct()) return;
  act('Writing a snapshot…', 'snapshot', {}, ({ node, index }) => `${node ?? 'A node'} has a snapshot at ${count(index)}.`);
};

byId('transfer').onclick = () => {
  if (!mayTransfer()) return;
  // The list may change while the question is open.
  const target = byId('successor').value;
  show('question', `Make ${target} the leader of ${current.group}?`);
  byId('confirm').onclick = () => {
    byId('confirmation').close();
    act('Transferring…', 'leader/transfer', { target_node_id: target }, ({ term }) => `${target} was elected in term ${count(term)}.`);
  };
  byId('confirmation').showModal();
};

byId('cancel').onclick = () => byId('confirmation').close();
