/** The closest word by edit distance, if it is close (at most 2 edits, and fewer than half its letters). */
export function findNearestWord(word: string, candidates: readonly string[]): string | undefined {
  let best: { candidate: string; distance: number } | undefined;
  for (const candidate of candidates) {
    const distance = computeEditDistance(word.toLowerCase().slice(0, 40), candidate);
    if (distance <= 2 && distance < candidate.length / 2 && (best === undefined || distance < best.distance)) {
      best = { candidate, distance };
    }
  }
  return best?.candidate;
}

/** Damerau-Levenshtein distance, optimal string alignment. Two exchanged neighbours count as one typing error. */
function computeEditDistance(a: string, b: string): number {
  const rows: number[][] = [Array.from({ length: b.length + 1 }, (_, j) => j)];
  const getDistance = (i: number, j: number): number => rows[i]?.[j] ?? 0;
  for (let i = 1; i <= a.length; i += 1) {
    const row = [i];
    rows.push(row);
    for (let j = 1; j <= b.length; j += 1) {
      const cost = a[i - 1] === b[j - 1] ? 0 : 1;
      let distance = Math.min(getDistance(i - 1, j) + 1, getDistance(i, j - 1) + 1, getDistance(i - 1, j - 1) + cost);
      if (i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1])
        distance = Math.min(distance, getDistance(i - 2, j - 2) + 1);
      row[j] = distance;
    }
  }
  return getDistance(a.length, b.length);
}
