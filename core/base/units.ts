/** `40 ms`, `20 s`, `3 min 20 s`, `1 h 30 min`, `2 d 3 h`. */
export function formatDuration(span_s: number): string {
  if (!Number.isFinite(span_s) || span_s < 0) return 'unknown';
  if (span_s === 0) return '0 s';
  if (span_s < 0.9995) return `${Math.max(1, Math.round(span_s * 1000))} ms`;
  const rounded_s = Math.round(span_s);
  const parts: readonly (readonly [number, string])[] = [
    [Math.floor(rounded_s / 86_400), 'd'],
    [Math.floor(rounded_s / 3_600) % 24, 'h'],
    [Math.floor(rounded_s / 60) % 60, 'min'],
    [rounded_s % 60, 's'],
  ];
  const largestUnitIndex = parts.findIndex(([count]) => count > 0);
  return parts
    .slice(largestUnitIndex, largestUnitIndex + 2)
    .filter(([count]) => count > 0)
    .map(([count, unit]) => `${count} ${unit}`)
    .join(' ');
}

/** For a lag, a latency or a time limit: `116 ms`, `1.7 s`, `6 min 59 s`. */
export function formatMilliseconds(span_ms: number): string {
  if (span_ms >= 0 && span_ms < 999.5) return `${Math.round(span_ms)} ms`;
  return span_ms > 0 && span_ms < 10_000 ? `${Math.round(span_ms / 100) / 10} s` : formatDuration(span_ms / 1000);
}

/** Returns a number with its noun: `1 minute`, `18,354 writes`. */
export const formatCount = (count: number, singular: string, plural = `${singular}s`): string =>
  `${count.toLocaleString('en-US')} ${count === 1 ? singular : plural}`;
