/**
 * A Bloom filter of key hashes. All bits of one key lie in the same 64 bytes, so a lookup reads one
 * cache line. About one in a hundred missing keys passes.
 */
const BITS_PER_KEY = 10;
const PROBES = 6;
const LINE_BYTES = 64;
/** An odd multiplier that derives the next probe from the previous one. */
const NEXT_PROBE = 0x9e3779b1;
/** The highest nine bits of a probe select one of the 512 bits of a line. */
const PROBE_SHIFT = 23;

export function buildFilter(hashes: readonly number[]): Uint8Array {
  const lines = Math.max(1, Math.ceil((hashes.length * BITS_PER_KEY) / (8 * LINE_BYTES)));
  const filter = new Uint8Array(lines * LINE_BYTES);
  for (const hash of hashes) {
    const line = (hash % lines) * LINE_BYTES;
    for (let i = 0, probe = hash; i < PROBES; i++) {
      probe = Math.imul(probe, NEXT_PROBE);
      const bit = probe >>> PROBE_SHIFT;
      const at = line + (bit >> 3);
      filter[at] = (filter[at] as number) | (1 << (bit & 7)); // The bit is within its line.
    }
  }
  return filter;
}

/** Returns false only if the filter was built without this hash. */
export function mayContain(filter: Uint8Array, hash: number): boolean {
  const line = (hash % ((filter.length / LINE_BYTES) | 0)) * LINE_BYTES;
  for (let i = 0, probe = hash; i < PROBES; i++) {
    probe = Math.imul(probe, NEXT_PROBE);
    const bit = probe >>> PROBE_SHIFT;
    // The bit is within its line.
    if (((filter[line + (bit >> 3)] as number) & (1 << (bit & 7))) === 0) return false;
  }
  return true;
}
