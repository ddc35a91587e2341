import type { Revisions } from "./dead-list.ts";
import type { Revision } from "./revision.ts";
import { BYTES_PER_KEY, type Steps } from "./steps.ts";
import { VersionBlock } from "./version-block.ts";

export interface BlockToCheck {
  readonly first: Revision;
  readonly bytes: Uint8Array;
  readonly dead: Revisions;
}

/** Verifies each version that is not dead. Throws `DamagedDatabaseError`. */
export function* checkBlocks(blocks: readonly BlockToCheck[]): Steps<undefined, never, unknown> {
  for (const { first, bytes, dead } of blocks) {
    const block = VersionBlock.read(bytes, first);
    for (let i = 0, next = 0; i < block.count; i++) {
      if (dead[next] === block.mainAt(i) && dead[next + 1] === block.subAt(i)) next += 2;
      else block.check(i);
    }
    yield bytes.length / BYTES_PER_KEY;
  }
  return undefined;
}
