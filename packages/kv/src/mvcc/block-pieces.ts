/** Reads blocks and their dead lists, and checks them against the directory. Damage is a `DamagedDatabaseError`. */
import type { Backend } from "./backend.js";
import { DamagedDatabaseError } from "./damaged-database-error.js";
import { deadListChecksum, decodeDeadList, type Revisions } from "./dead-list.js";
import type { BlockEntry } from "./directory-page.js";
import type { Piece } from "./disk-reads.js";
import { blockKey, KIND_DEAD, type Revision } from "./revision.js";
import { VersionBlock } from "./version-block.js";

/** Approximate memory of a version on a decoded dead list. */
const DEAD_BYTES = 16;

export class BlockPiece implements Piece<VersionBlock> {
  readonly bytes: number;
  readonly #backend: Backend;
  readonly #entry: BlockEntry;
  #id: string | undefined;

  constructor(backend: Backend, entry: BlockEntry) {
    this.bytes = entry.bytes;
    this.#backend = backend;
    this.#entry = entry;
  }

  /** Created on demand, because most blocking reads need none. */
  get id(): string {
    const { first, checksum } = this.#entry;
    return (this.#id ??= `block ${first.main}.${first.sub} ${checksum | 0}`);
  }

  read(): VersionBlock {
    const { main, sub } = this.#entry.first;
    return this.#decode(this.#backend.get(blockKey(main, sub)));
  }

  async fetch(): Promise<VersionBlock> {
    const { main, sub } = this.#entry.first;
    return this.#decode(await this.#backend.fetch(blockKey(main, sub), this.bytes));
  }

  #decode(bytes: Uint8Array | undefined): VersionBlock {
    const { first, checksum } = this.#entry;
    if (bytes === undefined) throw missingValueError(first);
    const block = VersionBlock.read(bytes, first);
    if (block.checksum === checksum) return block;
    throw new DamagedDatabaseError(`the block at revision ${first.main}.${first.sub} is outdated`);
  }
}

export function deadListPiece(
  backend: Backend,
  { first, dead, listChecksum }: BlockEntry,
): Piece<Revisions> {
  const key = blockKey(first.main, first.sub, KIND_DEAD);
  // An empty list is invalid, so a missing list is reported as damage.
  const decode = (list: Uint8Array = new Uint8Array(0)): Revisions => {
    const revisions = decodeDeadList(first, list);
    if (deadListChecksum(list) === listChecksum) return revisions;
    throw new DamagedDatabaseError(
      `the list of dead versions in the block at revision ${first.main}.${first.sub} is outdated`,
    );
  };
  return {
    id: `dead ${first.main}.${first.sub} ${listChecksum}`,
    bytes: dead * DEAD_BYTES,
    read: () => decode(backend.get(key)),
    fetch: () => backend.fetch(key).then(decode),
  };
}

export function missingValueError({ main, sub }: Revision): DamagedDatabaseError {
  return new DamagedDatabaseError(`the value of revision ${main}.${sub} is missing`);
}
