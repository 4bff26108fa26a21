// Calls the node. EventSource can't send a header, and a key must not stand in a URL, so fetch reads the stream.

const silenceMsMax = 8000;
let authorization = {};

/** The node has answered with an error. */
export class Refusal extends Error {
  constructor(status, message, code) {
    super(message);
    this.status = status;
    this.code = code;
  }
}

export const hasCredential = () => 'Authorization' in authorization;

/** Sets the API key or token; null forgets it. It isn't stored, because the application's own pages share this origin. */
export function useCredential(text) {
  if (text === null) {
    authorization = {};
    return;
  }
  // A header is a string of bytes, which the node reads as UTF-8.
  const bytes = new TextEncoder().encode(text.trim().replace(/^bearer\s+/i, ''));
  authorization = { Authorization: `Bearer ${String.fromCharCode(...bytes)}` };
}

/** Returns the answer with the name of its node, which behind a load balancer may not be the node of the stream. */
export async function post(route, group, body = {}) {
  const options = { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) };
  const response = await request(`../${route}`, group, options);
  return { ...await response.json(), node: response.headers.get('X-Consensus-Node-ID') };
}

/** Yields a group's frames. Throws if the node is silent for long: a frozen process or a cut cable closes no connection. */
export async function* frames(group, signal) {
  const end = new AbortController();
  const abort = () => end.abort();
  signal.addEventListener('abort', abort, { signal: end.signal });
  let watchdog = setTimeout(abort, silenceMsMax);
  try {
    const response = await request('stream', group, { signal: end.signal });
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    let rest = '';
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
      clearTimeout(watchdog);
      watchdog = setTimeout(abort, silenceMsMax);
      const lines = (rest + chunk.value).split('\n');
      rest = lines.pop();
      for (const line of lines.filter(line => line.startsWith('data:'))) yield JSON.parse(line.slice('data:'.length));
    }
  } finally {
    clearTimeout(watchdog);
    abort();
  }
}

async function request(path, group, options) {
  const query = group ? `?${new URLSearchParams({ group })}` : '';
  const headers = { ...options.headers, ...authorization };
  const response = await fetch(path + query, { ...options, cache: 'no-store', redirect: 'manual', headers });
  if (response.ok) return response;
  // The application's own sign-in answers with its login page.
  if (response.type === 'opaqueredirect') throw new Refusal(302, 'The sign-in has ended, or lacks the right. Reload this page.');
  const problem = await response.json().catch(() => ({}));
  throw new Refusal(response.status, problem.detail ?? `The answer has the status ${response.status}.`, problem.code);
}
