// Prints how many times as fast as this machine's core a vCPU of Lambda is. It needs a process of its own, because the
// size of the heap changes the result.
import { createHash } from 'node:crypto';

/** A published measurement: Node on a whole vCPU of Lambda needs 1.4 s for 500,000 chained SHA-256 hashes. */
const LAMBDA_HASH_US = 1_400_000 / 500_000;
const HASHES_PER_ROUND = 100_000;

function measureHash_us(): number {
  const before = process.threadCpuUsage();
  let digest = Buffer.alloc(32);
  for (let count = 0; count < HASHES_PER_ROUND; count += 1) digest = createHash('sha256').update(digest).digest();
  const { user, system } = process.threadCpuUsage(before);
  return (user + system) / HASHES_PER_ROUND;
}

// The fastest round counts. A round that other programs slow down would make Lambda seem faster than it is.
process.stdout.write(String(Math.min(...Array.from({ length: 5 }, measureHash_us)) / LAMBDA_HASH_US));
