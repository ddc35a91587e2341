/** The minimum TTL of a lease in election timeouts, rounded up to whole seconds, as in etcd. */
const MIN_TTL_ELECTION_TIMEOUTS = 1.5;

export function minTtlSeconds(electionTimeoutMs: number): number {
  return Math.ceil((MIN_TTL_ELECTION_TIMEOUTS * electionTimeoutMs) / 1_000);
}
