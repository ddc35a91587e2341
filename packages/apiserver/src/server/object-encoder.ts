/**
 * Encodes objects of one resource in the representation that a client accepts: complete, metadata
 * only, or as a Table. Supports single objects, lists and watch events.
 */
import { ApiError, apiVersionOf, type KubeObject } from "@sagong/api";
import { type ObjectType, writeJson } from "@sagong/api/codec";
import type { ListMeta } from "@sagong/api/gen/meta-v1";
import {
  type KindDefinition,
  listKindOf,
  partialMetadata,
  rowOf,
  tableOf,
  type TableOptions,
} from "@sagong/api/kinds";
import { encodeUtf8 } from "@sagong/base";
import { eventObject, type RegistryEvent } from "../registry/watch-objects.ts";
import { CachedObject } from "../storage/cached-object.ts";
import { Memo } from "../storage/memo.ts";
import { fromStored, type ServedForm } from "../storage/stored-form.ts";
import type { AcceptedFormat } from "./content-negotiation.ts";
import type { Media, Parts, StreamMedia, Tree } from "./media/media.ts";

/** An object to send, from any source. */
interface ResponseObject {
  /** The object with kind and apiVersion. */
  readonly object: KubeObject;
  /**
   * Returns the encoded object. The bytes are cached under `name` if other clients may request the
   * same encoding.
   */
  bytes(name: string, make: () => Uint8Array): Uint8Array;
  /** The object's body in JSON, if it needs no encoding. */
  readPackedJson?(): Uint8Array | undefined;
}

/** The kind of the object in a response. It comes from a resource, a subresource or a review. */
export interface ResponseKind
  extends ServedForm, Pick<KindDefinition, "custom" | "unsetJsonFields"> {
  /** Undefined if the kind has no Table. */
  readonly columns?: KindDefinition["columns"];
}

export interface ObjectEncoderOptions {
  readonly kind: ResponseKind;
  readonly accepted: AcceptedFormat;
  readonly media: Media;
  readonly table: Pick<TableOptions, "includeObject"> & {
    /** Wall-clock time. A watch computes ages again for each event. */
    readonly nowMs: () => number;
  };
}

/**
 * Maximum total size of events that are encoded together. Above this size, events are sent one at a
 * time, as fast as the client reads.
 */
const MAX_TOGETHER_BYTES = 256 * 1024;
const TOO_LARGE = "too large";
const TOGETHER = new Memo<readonly RegistryEvent[], Parts | typeof TOO_LARGE>();

export class ObjectEncoder {
  readonly #options: ObjectEncoderOptions;
  readonly #type: ObjectType;
  /** Kind of the sent objects, unless they are Tables. */
  readonly #shownType: ObjectType;
  readonly #isPartial: boolean;
  readonly #isTable: boolean;
  /**
   * Name under which encoded objects are cached. Clients that request the same representation share
   * it.
   */
  readonly #bodyName: string;
  #hasHeaders = false;

  constructor(options: ObjectEncoderOptions) {
    const { kind, accepted } = options;
    this.#options = options;
    this.#type = { kind: kind.kind, apiVersion: apiVersionOf(kind) };
    this.#isTable = accepted.as === "Table";
    this.#isPartial = accepted.as !== undefined && !this.#isTable;
    const { bodyName } = options.media;
    // Kinds that share storage have separate representations.
    const ofKind = `${bodyName} ${this.#type.apiVersion}`;
    this.#bodyName = this.#isPartial ? `${bodyName} metadata ${accepted.version}` : ofKind;
    this.#shownType = this.#isPartial
      ? { kind: "PartialObjectMetadata", apiVersion: `meta.k8s.io/${accepted.version}` }
      : this.#type;
  }

  /** Encodes one object. Throws `ApiError` NotAcceptable if the client accepts only a list. */
  object(object: CachedObject | KubeObject): Iterable<Uint8Array> {
    const { accepted } = this.#options;
    if (accepted.as === "PartialObjectMetadataList") {
      const why = `you requested PartialObjectMetadataList, but the requested object is not a list (${this.#type.kind})`;
      throw new ApiError("NotAcceptable", why);
    }
    return this.#encodeObject(this.#wrap(object));
  }

  /** Encodes a list. Throws `ApiError` NotAcceptable if the client accepts only a single object. */
  list(items: readonly (CachedObject | KubeObject)[], metadata: ListMeta): Iterable<Uint8Array> {
    const { accepted, media } = this.#options;
    if (this.#isTable) return this.#encodeTable(items, metadata);
    if (accepted.as === "PartialObjectMetadata") {
      const why = `you requested PartialObjectMetadata, but the requested object is a list (${this.#type.kind}List)`;
      throw new ApiError("NotAcceptable", why);
    }
    const bodyOf = (item: CachedObject | KubeObject): Uint8Array =>
      this.#encodeBody(this.#wrap(item));
    const { apiVersion } = this.#shownType;
    const { custom } = this.#options.kind;
    const kind = listKindOf(this.#isPartial ? this.#shownType : this.#options.kind);
    return media.list({
      type: { kind, apiVersion },
      head: { metadata },
      itemsName: "items",
      items: () => mapLazily(items, bodyOf),
      // Items contain their kind unless a Go type defines it.
      itemType: this.#isPartial || custom ? this.#shownType : undefined,
    });
  }

  event(event: RegistryEvent, media: StreamMedia): Parts {
    const { type, stored } = event;
    if (type === "BOOKMARK") return media.event(type, this.#encodeBookmark(event));
    const answered = this.#wrap(stored);
    if (this.#isTable) return media.event(type, this.#encodeObject(answered));
    // Complete events are also cached, because all watches of a resource send the same bytes.
    const name = `${type} ${this.#bodyName}`;
    return [
      answered.bytes(name, () => Buffer.concat(media.event(type, this.#encodeObject(answered)))),
    ];
  }

  /** Encodes consecutive events of a watch. Watches with the same representation share the bytes. */
  events(events: readonly RegistryEvent[], media: StreamMedia): Iterable<Parts> {
    const each = (event: RegistryEvent): Parts => this.event(event, media);
    if (this.#isTable) return mapLazily(events, each);
    const together = TOGETHER.of(events, this.#bodyName, () => joinEvents(mapLazily(events, each)));
    return together === TOO_LARGE ? mapLazily(events, each) : [together];
  }

  #encodeBookmark(event: RegistryEvent): Iterable<Uint8Array> {
    const { kind, accepted } = this.#options;
    const object = eventObject(kind, event);
    if (!this.#isTable) return this.#encodeObject(uncachedObject(object));
    // A Table without cells. Its row contains the version and the annotation.
    return this.#tableParts({
      ...tableOf([], this.#tableOptions(object.metadata)),
      rows: [{ cells: [], object: partialMetadata(object, accepted.version) }],
    });
  }

  #wrap(object: CachedObject | KubeObject): ResponseObject {
    return object instanceof CachedObject
      ? new ServedObject(this.#options.kind, object)
      : uncachedObject(object);
  }

  #encodeObject(answered: ResponseObject): Iterable<Uint8Array> {
    if (!this.#isTable)
      return this.#options.media.object(this.#shownType, this.#encodeBody(answered));
    const { object } = answered;
    return this.#tableParts(tableOf([object], this.#tableOptions(object.metadata)));
  }

  /** Only the first event of a watch contains the column definitions. */
  #tableParts(table: Tree): Iterable<Uint8Array> {
    const { media } = this.#options;
    const { kind: _kind, apiVersion: _apiVersion, ...all } = table;
    const shown = this.#hasHeaders ? { ...all, columnDefinitions: null } : all;
    this.#hasHeaders = true;
    return media.object(this.#tableType, media.body(this.#tableType, shown));
  }

  #encodeBody(answered: ResponseObject): Uint8Array {
    const { media, kind } = this.#options;
    const type = this.#shownType;
    return answered.bytes(this.#bodyName, () => {
      const isWholeJson = media.bodyName === "json" && !this.#isPartial;
      const unset = isWholeJson ? kind.unsetJsonFields : undefined;
      const packed = isWholeJson && !unset && answered.readPackedJson?.();
      if (packed) return packed;
      const { kind: _kind, apiVersion: _apiVersion, metadata, ...rest } = answered.object;
      const body = this.#isPartial ? { metadata } : { metadata, ...rest };
      return media.body(type, withUnsetFields(body, unset));
    });
  }

  get #tableType(): ObjectType {
    return { kind: "Table", apiVersion: `meta.k8s.io/${this.#options.accepted.version}` };
  }

  #encodeTable(
    items: readonly (CachedObject | KubeObject)[],
    metadata: ListMeta,
  ): Iterable<Uint8Array> {
    const { media } = this.#options;
    const type = this.#tableType;
    const listed = (): readonly KubeObject[] => items.map((item) => this.#wrap(item).object);
    const options = { ...this.#tableOptions(metadata), listed };
    const { rows: _rows, kind: _kind, apiVersion: _apiVersion, ...head } = tableOf([], options);
    const rowOfItem = (item: CachedObject | KubeObject): Uint8Array =>
      this.#encodeRow(this.#wrap(item), options);
    return media.list({ type, head, itemsName: "rows", items: () => mapLazily(items, rowOfItem) });
  }

  /**
   * Encodes a table row. Cells contain ages, so they are never cached. The object's metadata is
   * most of the row and is cached.
   */
  #encodeRow(answered: ResponseObject, options: TableOptions): Uint8Array {
    const { media, accepted } = this.#options;
    const { includeObject, version } = options;
    const { object } = answered;
    if (media.bodyName !== "json" || includeObject !== "Metadata")
      return media.body(this.#tableType, rowOf(object, options));
    const shown = answered.bytes(`row ${version}`, () =>
      encodeUtf8(`,"object":${writeJson(partialMetadata(object, accepted.version))}}`),
    );
    const { cells } = rowOf(object, { ...options, includeObject: "None" });
    return Buffer.concat([encodeUtf8(`{"cells":${writeJson(cells)}`), shown]);
  }

  #tableOptions({ resourceVersion, continue: next, remainingItemCount }: ListMeta): TableOptions {
    const { kind, accepted, table } = this.#options;
    const { version } = accepted;
    return {
      includeObject: table.includeObject,
      nowMs: table.nowMs(),
      columns: kind.columns ?? [],
      version,
      resourceVersion,
      continue: next,
      remainingItemCount,
    };
  }
}

/** An object that is or could be in the watch cache. Its encoded bytes are reused for other clients. */
class ServedObject implements ResponseObject {
  readonly #kind: ResponseKind;
  readonly #cached: CachedObject;

  constructor(kind: ResponseKind, cached: CachedObject) {
    this.#kind = kind;
    this.#cached = cached;
  }

  get object(): KubeObject {
    return fromStored(this.#kind, this.#cached.readOnce());
  }

  bytes(name: string, make: () => Uint8Array): Uint8Array {
    return this.#cached.encodeCached(name, make);
  }

  readPackedJson(): Uint8Array | undefined {
    return this.#kind.storage?.form ? undefined : this.#cached.readPackedJson();
  }
}

function uncachedObject(object: KubeObject): ResponseObject {
  return { object, bytes: (_name, make) => make() };
}

function joinEvents(events: Iterable<Parts>): Parts | typeof TOO_LARGE {
  const parts: Uint8Array[] = [];
  let bytes = 0;
  for (const part of flattenEvents(events)) {
    parts.push(part);
    bytes += part.length;
    if (bytes > MAX_TOGETHER_BYTES) return TOO_LARGE;
  }
  return parts.length === 1 ? parts : [Buffer.concat(parts, bytes)];
}

function* flattenEvents(events: Iterable<Parts>): Iterable<Uint8Array> {
  for (const event of events) yield* event;
}

function* mapLazily<T, U>(items: readonly T[], map: (item: T) => U): Iterable<U> {
  for (const item of items) yield map(item);
}

/** Adds the fields that Go's JSON has even when they are not set. */
export function withUnsetFields<T extends object>(
  object: T,
  unset: KindDefinition["unsetJsonFields"],
): T {
  if (!unset) return object;
  const set: ReadonlyMap<string, unknown> = new Map(Object.entries(object));
  const fields = Object.entries(unset).map(([name, value]) => [name, set.get(name) ?? value]);
  return { ...object, ...Object.fromEntries(fields) };
}
