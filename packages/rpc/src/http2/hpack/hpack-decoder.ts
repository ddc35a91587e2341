/**
 * The decoder for the header blocks of one connection (RFC 7541 §3, §6). If a block cannot be
 * decoded it throws `HpackError`. The connection must then end, because the tables of the two sides
 * may differ.
 *
 * A header list that exceeds the limit is no such error. Decoding continues, so that the table
 * stays correct, but no more fields are collected ("HPACK bomb", CVE-2016-6581: one octet of a
 * block may stand for 4 KB of a list). Work and memory are therefore linear in the size of the
 * block, which the caller limits.
 */
import { equalBytes } from "@sagong/base";
import { BlockReader } from "./block-reader.ts";
import { DynamicTable } from "./dynamic-table.ts";
import { fieldBytes, type HeaderField } from "./header-field.ts";
import { HpackError } from "./hpack-error.ts";
import { STATIC_TABLE } from "./static-table.ts";

/** The table's size before any SETTINGS (RFC 9113 §6.5.2). */
export const DEFAULT_TABLE_BYTES = 4_096;

/**
 * Maximum number and size of cached blocks. A repeated block, as in one caller's requests, is
 * recognized by its bytes until the table changes.
 */
const KNOWN_BLOCKS_MAX = 8;
const KNOWN_BLOCK_BYTES_MAX = 256;

interface KnownBlock {
  readonly block: Uint8Array;
  readonly list: HeaderList;
}

export interface HpackDecoderOptions {
  /** Maximum size of a list: the bytes of names and values, and 32 per field (RFC 9113 §6.5.2). */
  readonly listBytesMax: number;
}

export interface HeaderList {
  readonly fields: readonly HeaderField[];
  /** Whether the list exceeds `listBytesMax`. `fields` is then incomplete. */
  readonly isTooLarge: boolean;
}

export class HpackDecoder {
  readonly #table = new DynamicTable(DEFAULT_TABLE_BYTES);
  readonly #listBytesMax: number;
  /** The largest table size that the peer may set: our SETTINGS_HEADER_TABLE_SIZE, once it is acknowledged. */
  #tableBytesLimit = DEFAULT_TABLE_BYTES;
  #isUpdateDue = false;
  /** Invariant: with the current table these blocks decode to their lists, and do not change the table. */
  #known: KnownBlock[] = [];
  /** Incremented whenever the table changes. */
  #generation = 0;

  constructor({ listBytesMax }: HpackDecoderOptions) {
    this.#listBytesMax = listBytesMax;
  }

  /** The table, for tests and diagnosis. */
  get table(): Pick<DynamicTable, "at" | "bytes" | "length"> {
    return this.#table;
  }

  /** Must be called when the peer acknowledges our SETTINGS_HEADER_TABLE_SIZE. */
  limitTable(bytes: number): void {
    this.#tableBytesLimit = bytes;
    // §4.2: the encoder must confirm the change at the start of its next block.
    if (bytes >= this.#table.bytesMax) return;
    this.#isUpdateDue = true;
    this.#known = [];
  }

  /** Decodes a block. Throws `HpackError`. A repeated block may return the same list object. */
  decode(block: Uint8Array): HeaderList {
    for (const known of this.#known) if (equalBytes(known.block, block)) return known.list;
    const generation = this.#generation;
    const list = this.#decode(block);
    if (generation !== this.#generation) {
      this.#known = [];
    } else if (block.length <= KNOWN_BLOCK_BYTES_MAX) {
      if (this.#known.length === KNOWN_BLOCKS_MAX) this.#known.shift();
      this.#known.push({ block: new Uint8Array(block), list });
    }
    return list;
  }

  #decode(block: Uint8Array): HeaderList {
    const reader = new BlockReader(block);
    const fields: HeaderField[] = [];
    let bytes = 0;
    this.#readSizeUpdates(reader);
    while (!reader.isAtEnd) {
      const field = this.#readField(reader);
      bytes += fieldBytes(field);
      if (bytes <= this.#listBytesMax) fields.push(field);
    }
    return { fields, isTooLarge: bytes > this.#listBytesMax };
  }

  /** §4.2, §6.3: size updates are only allowed at the beginning of a block. */
  #readSizeUpdates(reader: BlockReader): void {
    while (!reader.isAtEnd && (reader.peek() & 0xe0) === 0x20) {
      const bytes = reader.readInteger(5);
      if (bytes > this.#tableBytesLimit) {
        throw new HpackError(
          `Cannot resize the dynamic table to ${bytes}: expected at most ${this.#tableBytesLimit}`,
        );
      }
      this.#table.resize(bytes);
      this.#generation++;
      this.#isUpdateDue = false;
    }
    if (this.#isUpdateDue) {
      throw new HpackError(
        `Cannot decode a header block: expected a table of at most ${this.#tableBytesLimit} first`,
      );
    }
  }

  #readField(reader: BlockReader): HeaderField {
    const pattern = reader.peek();
    if (pattern & 0x80) return this.#lookup(reader.readInteger(7)); // §6.1
    if (pattern & 0x40) return this.#readIncremental(reader); // §6.2.1
    if (pattern & 0x20) {
      throw new HpackError("Cannot decode a header block: a table size update after a field");
    }
    const isNever = (pattern & 0x10) !== 0; // §6.2.3, otherwise §6.2.2
    const name = this.#readName(reader, 4);
    const value = reader.readString();
    return isNever ? { name, value, indexing: "never" } : { name, value };
  }

  #readIncremental(reader: BlockReader): HeaderField {
    const field = { name: this.#readName(reader, 6), value: reader.readString() };
    this.#table.add(field);
    this.#generation++;
    return field;
  }

  #readName(reader: BlockReader, prefixBits: number): string {
    const index = reader.readInteger(prefixBits);
    return index === 0 ? reader.readString() : this.#lookup(index).name;
  }

  /** Finds a field by its index: first the static table, then the dynamic one (§2.3.3). */
  #lookup(index: number): HeaderField {
    const field =
      index <= STATIC_TABLE.length
        ? STATIC_TABLE[index - 1]
        : this.#table.at(index - STATIC_TABLE.length - 1);
    if (field === undefined) {
      throw new HpackError(
        `Cannot look up the field ${index}: expected 1 to ${STATIC_TABLE.length + this.#table.length}`,
      );
    }
    return field;
  }
}
