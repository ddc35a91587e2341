/**
 * Reads blocks, their parts and their dead lists, and checks them against the directory. Damage is a
 * `DamagedDatabaseError`.
 */
import type { Backend, FileSpan } from "./backend.ts";
import { DamagedDatabaseError } from "./damaged-database-error.ts";
import { deadListChecksum, decodeDeadList, type Revisions } from "./dead-list.ts";
import type { BlockEntry } from "./directory-page.ts";
import type { Piece } from "./disk-reads.ts";
import { blockKey, KIND_DEAD, type Revision } from "./revision.ts";
import { BlockTable, SingleVersion, tableBytes, VersionBlock } from "./version-block.ts";

/** Approximate memory of a version on a decoded dead list. */
const DEAD_BYTES = 16;

/** A shorter read costs as much as this one, because the disk delivers whole pages. */
const READ_BYTES_MIN = 4_096;

/** A block, or a part of it. */
abstract class BlockPart<Content> implements Piece<Content> {
  readonly bytes: number;
  protected readonly entry: BlockEntry;
  readonly #backend: Backend;
  readonly #span: FileSpan | undefined;
  #id: string | undefined;

  constructor(backend: Backend, entry: BlockEntry, span?: FileSpan) {
    this.bytes = span ? Math.max(span.length, READ_BYTES_MIN) : entry.bytes;
    this.entry = entry;
    this.#backend = backend;
    this.#span = span;
  }

  /** Created on demand, because most blocking reads need none. */
  get id(): string {
    const { first, checksum } = this.entry;
    const part = this.#span?.offset ?? "whole";
    return (this.#id ??= `block ${first.main}.${first.sub} ${checksum | 0} ${part}`);
  }

  read(): Content {
    const { main, sub } = this.entry.first;
    return this.#decodeFound(this.#backend.get(blockKey(main, sub), this.#span));
  }

  async fetch(): Promise<Content> {
    const { main, sub } = this.entry.first;
    return this.#decodeFound(await this.#backend.fetch(blockKey(main, sub), this.#span));
  }

  #decodeFound(bytes: Uint8Array | undefined): Content {
    if (bytes === undefined) throw missingValueError(this.entry.first);
    return this.decode(bytes);
  }

  protected abstract decode(bytes: Uint8Array): Content;
}

export class BlockPiece extends BlockPart<VersionBlock> {
  protected decode(bytes: Uint8Array): VersionBlock {
    return checkCurrent(VersionBlock.read(bytes, this.entry.first), this.entry);
  }
}

export class TablePiece extends BlockPart<BlockTable> {
  constructor(backend: Backend, entry: BlockEntry) {
    const length = tableBytes(entry.count);
    super(backend, entry, { offset: entry.bytes - length, length });
  }

  protected decode(bytes: Uint8Array): BlockTable {
    return checkCurrent(BlockTable.read(bytes, this.entry.first), this.entry);
  }
}

export class VersionPiece extends BlockPart<SingleVersion> {
  readonly #table: BlockTable;
  readonly #position: number;

  constructor(backend: Backend, entry: BlockEntry, table: BlockTable, revision: Revision) {
    const position = table.find(revision.main, revision.sub);
    if (position < 0) throw missingValueError(revision);
    const offset = table.startAt(position);
    super(backend, entry, { offset, length: table.endAt(position) - offset });
    this.#table = table;
    this.#position = position;
  }

  protected decode(bytes: Uint8Array): SingleVersion {
    this.#table.checkVersion(this.#position, bytes);
    return new SingleVersion(bytes, this.#table.revisionAt(this.#position));
  }
}

function checkCurrent<Table extends BlockTable>(table: Table, entry: BlockEntry): Table {
  if (table.checksum === entry.checksum) return table;
  const { main, sub } = entry.first;
  throw new DamagedDatabaseError(`the block at revision ${main}.${sub} is outdated`);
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
