import type { World } from '../world/world.ts';

/**
 * Records every version of every message, because edits overwrite them. The returned function lists the watch's texts,
 * oldest first.
 */
export function watchAlerts(world: World): () => readonly string[] {
  const versions: { readonly rootId: string; readonly text: string }[] = [];
  world.slack.workspace.onChange((change) => {
    if (change.kind !== 'message') return;
    const { channel, ts, thread_ts = ts, text } = change.message;
    versions.push({ rootId: `${channel}/${thread_ts}`, text });
  });
  return () => {
    const watchMessageIds = [...world.ledger()]
      .flatMap(([stream, records]) => (stream.startsWith('watch#') ? records : []))
      .flatMap(({ event: { data } }) => ('channel' in data && 'ts' in data ? `${data.channel}/${data.ts}` : []));
    return [...new Set(versions.filter(({ rootId }) => watchMessageIds.includes(rootId)).map(({ text }) => text))];
  };
}
