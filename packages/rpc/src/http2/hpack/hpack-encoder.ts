/**
 * The encoder for the header blocks of one connection (RFC 7541 §2, §6). The caller decides for
 * each field whether it is added to the dynamic table.
 *
 * Lists that are sent often, such as the headers of every response, should use `encodeShared`. When
 * all of their fields are in a table, their block is cached until the table changes.
 */
import { BlockWriter } from "./block-writer.ts";
import { DynamicTable } from "./dynamic-table.ts";
import { FieldIndex } from "./field-numbers.ts";
import { fieldBytes, type HeaderField, type HeaderIndexing } from "./header-field.ts";
import { DEFAULT_TABLE_BYTES } from "./hpack-decoder.ts";
import { STATIC_TABLE } from "./static-table.ts";

/** Maximum table size that we use, even if the peer offers more. Responses repeat only a few fields. */
const TABLE_BYTES_MAX = 4_096;

// oxlint-disable-next-line no-control-regex -- all octets, controls among them
const OCTETS = /^[\0-\xff]*$/;

interface SharedBlock {
  readonly generation: number;
  readonly block: Uint8Array;
}

const STATIC_FIELDS = new FieldIndex();
// Iterate in reverse: the first row for each name must win, and the last `set` call wins.
for (const [i, field] of [...STATIC_TABLE.entries()].toReversed()) STATIC_FIELDS.set(field, i + 1);

export class HpackEncoder {
  readonly #writer = new BlockWriter();
  readonly #table: DynamicTable;
  /** Finds the number of each entry in the table. */
  readonly #fields = new FieldIndex();
  readonly #shared = new WeakMap<readonly HeaderField[], SharedBlock>();
  /** Incremented whenever the table changes. Blocks that refer to the old table are then outdated. */
  #generation = 0;
  /** The smallest size since the last block; undefined if the size did not change (§4.2). */
  #smallestTableBytes: number | undefined;

  constructor() {
    this.#table = new DynamicTable(DEFAULT_TABLE_BYTES, (field, sequence) =>
      this.#fields.forget(field, sequence),
    );
  }

  /** The table, for tests and diagnosis. */
  get table(): Pick<DynamicTable, "at" | "bytes" | "length"> {
    return this.#table;
  }

  /** Applies the peer's SETTINGS_HEADER_TABLE_SIZE. The next block announces the size that we use. */
  limitTable(bytes: number): void {
    const wanted = Math.min(bytes, TABLE_BYTES_MAX);
    if (wanted === this.#table.bytesMax && this.#smallestTableBytes === undefined) return;
    this.#smallestTableBytes = Math.min(wanted, this.#smallestTableBytes ?? wanted);
    this.#table.resize(wanted);
    this.#generation++;
  }

  /** Encodes a list. Throws `RangeError` if a character of a name or value is not an octet. */
  encode(fields: readonly HeaderField[]): Uint8Array {
    // Validate before writing: a half-written block would leave the two tables out of sync.
    for (const field of fields) requireOctets(field);
    this.#writeSizeUpdates();
    for (const field of fields) this.#writeField(field);
    return this.#writer.take();
  }

  /**
   * Like `encode`, for a list that never changes and is encoded often. The fields in `own` are
   * appended after the list.
   */
  encodeShared(fields: readonly HeaderField[], own?: readonly HeaderField[]): Uint8Array {
    if (own !== undefined && own.length > 0) return this.#encodeWith(fields, own);
    const known = this.#shared.get(fields);
    if (known !== undefined && known.generation === this.#generation) return known.block;
    const hasUpdate = this.#smallestTableBytes !== undefined;
    const generation = this.#generation;
    const block = this.encode(fields);
    if (!hasUpdate && generation === this.#generation) {
      this.#shared.set(fields, { generation, block });
    }
    return block;
  }

  #encodeWith(fields: readonly HeaderField[], own: readonly HeaderField[]): Uint8Array {
    for (const field of own) requireOctets(field); // Check before writing, as in encode().
    const block = this.encodeShared(fields);
    this.#writer.writeRaw(block);
    for (const field of own) this.#writeField(field);
    return this.#writer.take();
  }

  #writeSizeUpdates(): void {
    const smallest = this.#smallestTableBytes;
    if (smallest === undefined) return;
    this.#smallestTableBytes = undefined;
    const { bytesMax } = this.#table;
    if (smallest < bytesMax) this.#writer.writeInteger(smallest, 5, 0x20);
    this.#writer.writeInteger(bytesMax, 5, 0x20);
  }

  #writeField(field: HeaderField): void {
    const indexing = this.#indexingOf(field);
    if (indexing !== "never") {
      const index = this.#indexOfField(field);
      if (index !== undefined) return this.#writer.writeInteger(index, 7, 0x80); // §6.1
    }
    switch (indexing) {
      case "incremental":
        this.#writeLiteral(field, 6, 0x40); // §6.2.1
        return this.#addToTable(field);
      case "without":
        return this.#writeLiteral(field, 4, 0x00); // §6.2.2
      case "never":
        return this.#writeLiteral(field, 4, 0x10); // §6.2.3
    }
  }

  /** Decides how to store a field. A field that is too large for the table would only empty it (§4.4). */
  #indexingOf(field: HeaderField): HeaderIndexing {
    const indexing = field.indexing ?? "without";
    const fits = fieldBytes(field) <= this.#table.bytesMax;
    return indexing === "incremental" && !fits ? "without" : indexing;
  }

  #writeLiteral({ name, value }: HeaderField, prefixBits: number, pattern: number): void {
    const index = this.#indexOfName(name) ?? 0;
    this.#writer.writeInteger(index, prefixBits, pattern);
    if (index === 0) this.#writer.writeString(name);
    this.#writer.writeString(value);
  }

  #addToTable(field: HeaderField): void {
    this.#generation++;
    const sequence = this.#table.add(field);
    if (sequence === undefined) return;
    this.#fields.set(field, sequence);
  }

  #indexOfField(field: HeaderField): number | undefined {
    return STATIC_FIELDS.of(field) ?? this.#dynamicIndex(this.#fields.of(field));
  }

  #indexOfName(name: string): number | undefined {
    return STATIC_FIELDS.findName(name) ?? this.#dynamicIndex(this.#fields.findName(name));
  }

  #dynamicIndex(sequence: number | undefined): number | undefined {
    return sequence === undefined
      ? undefined
      : STATIC_TABLE.length + 1 + this.#table.indexOf(sequence);
  }
}

function requireOctets({ name, value }: HeaderField): void {
  if (OCTETS.test(name) && OCTETS.test(value)) return;
  throw new RangeError(`Cannot encode the field "${name}": expected characters up to U+00FF`);
}
