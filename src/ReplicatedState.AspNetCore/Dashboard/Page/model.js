// Derives what the page shows from the node's frames.

const tones = { healthy: 'good', degraded: 'warn', unhealthy: 'bad', unreachable: 'bad' };
const noFigures = 'It sent no figures: it is busy or frozen, has an older release, or admin_api.enabled is false.';

export const figuresOf = (frame, id) => frame.figures.find(figures => figures.id === id);

export const replicaOf = (frame, id) => figuresOf(frame, id)?.replicas.find(replica => replica.group === frame.group);

/** The members: what the serving node knows of them, what each says of itself, and the lag that the leader sees. */
export function membersOf(frame) {
  const followers = replicaOf(frame, frame.cluster.leader)?.followers ?? [];
  return frame.cluster.nodes.map(node => {
    const isConnected = node.status === 'active';
    const figures = isConnected ? figuresOf(frame, node.id) : undefined;
    const replica = figures && replicaOf(frame, node.id);
    const health = figures?.health ?? (isConnected ? 'connected' : 'unreachable');
    const { raft_id, http_address, client_address, machines, ...labels } = node.metadata;
    return {
      id: node.id,
      isSelf: node.id === frame.node,
      isConnected,
      role: replica?.role.endsWith('candidate') ? 'candidate' : node.role,
      health,
      tone: tones[health] ?? '',
      trouble: health === 'connected' ? noFigures : figures?.trouble ?? node.trouble,
      address: `${node.address.includes(':') ? `[${node.address}]` : node.address}:${node.port}`,
      httpAddress: http_address,
      labels: Object.entries(labels).map(([name, value]) => `${name}: ${value}`).join(', '),
      term: replica?.term,
      applied: replica?.applied,
      lag: followers.find(follower => follower.id === node.id)?.lag,
      version: figures?.version,
      uptimeMs: figures?.uptime_ms,
    };
  });
}

/** The calls between two frames. A member counts only if both frames have its counters, from one run of its process. */
export function ratesBetween(before, frame) {
  let perSecond = null, failedPerSecond = 0, calls = 0, durationUs = 0;
  const counted = new Set();
  for (const { id, uptime_ms } of before ? frame.figures : []) {
    const [then, now] = [replicaOf(before, id), replicaOf(frame, id)];
    const seconds = then && now ? (uptime_ms - figuresOf(before, id).uptime_ms) / 1000 : 0;
    if (seconds <= 0 || now.calls < then.calls) continue;
    counted.add(id);
    perSecond = (perSecond ?? 0) + (now.calls - then.calls) / seconds;
    failedPerSecond += (now.failed_calls - then.failed_calls) / seconds;
    calls += now.calls - then.calls;
    durationUs += now.calls_duration_us - then.calls_duration_us;
  }
  // Without the leader's calls, the sum would look like an idle cluster.
  if (frame.cluster.leader && !counted.has(frame.cluster.leader)) return { perSecond: null, failedPerSecond: 0, latencyMs: null };
  return { perSecond, failedPerSecond, latencyMs: calls > 0 ? durationUs / calls / 1000 : null };
}
