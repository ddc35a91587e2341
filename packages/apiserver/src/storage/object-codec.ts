/**
 * Encodes objects for the store. The default format is a marker followed by msgpack, optionally
 * encrypted. Reads also recognize Kubernetes' JSON and protobuf formats, so that existing stores
 * can be opened.
 */
import { ApiError, type KubeObject } from "@sagong/api";
import type { Schema } from "@sagong/api/schema";
import { Packr, RESERVE_START_SPACE } from "msgpackr";
import { type Encryption, isEncrypted } from "./encryption/encryption.ts";
import { STORE_ROOT } from "./key-path.ts";
import {
  fromKubernetesBytes,
  toKubernetesBytes,
  type KubernetesFormat,
} from "./kubernetes-format.ts";
import { OwnWriteCache } from "./own-write-cache.ts";
import { packValue } from "./pack-value.ts";
import { StoredManagedFields, type StoredManager } from "./stored-managed-fields.ts";

/** Neither JSON text nor Kubernetes' protobuf begins with these bytes. */
const MARK = Buffer.from([0x00, 0x73, 0x67, 0x01]);

interface PackedObject extends KubeObject {
  /** `metadata.managedFields` in a compact form. */
  readonly managed?: readonly StoredManager[];
}

export interface ObjectCodecOptions {
  /** Undefined if objects are not encrypted. */
  readonly encryption?: Encryption | undefined;
  /** Schema of Kubernetes' messages. Undefined: protobuf cannot be read. */
  readonly schema?: Schema | undefined;
  /**
   * A format that kube-apiserver can read. Requires `schema`. If undefined, Sagong's own, faster
   * format is used.
   */
  readonly form?: KubernetesFormat | undefined;
}

export class ObjectCodec {
  readonly #encryption: Encryption | undefined;
  readonly #schema: Schema | undefined;
  readonly #form: KubernetesFormat | undefined;
  readonly #managedFields = new StoredManagedFields();
  readonly #ownWrites = new OwnWriteCache();
  readonly #packr = new Packr({ useRecords: false, variableMapSize: true });

  constructor({ encryption, schema, form }: ObjectCodecOptions = {}) {
    this.#encryption = encryption;
    this.#schema = schema;
    this.#form = form;
  }

  encode(key: string, object: KubeObject): Uint8Array {
    const sealed = this.#encryption?.encrypt(key, object);
    if (sealed) return sealed;
    const [form, schema] = [this.#form, this.#schema];
    return form && schema
      ? toKubernetesBytes(key, object, { form, schema })
      : this.#pack(key, object);
  }

  #pack(key: string, object: KubeObject): Uint8Array {
    const { managedFields, ...metadata } = object.metadata;
    const stored: PackedObject = managedFields
      ? { ...object, metadata, managed: this.#managedFields.toStored(managedFields) }
      : object;
    const bytes = packValue(this.#packr, stored, RESERVE_START_SPACE | MARK.length);
    bytes.set(MARK);
    this.#ownWrites.put(key, { bytes, object: this.#restoreManagedFields(stored) });
    return bytes;
  }

  /**
   * Whether `encode()` would use another format or encryption key. A stale object is written again
   * even if it is unchanged.
   */
  isStale(key: string, bytes: Uint8Array): boolean {
    const isOurs = bytes[0] === MARK[0] && MARK.equals(bytes.subarray(0, MARK.length));
    return (
      (this.#form !== undefined && isOurs) || (this.#encryption?.open(key, bytes).isStale ?? false)
    );
  }

  /**
   * Throws `ApiError`: StorageReadError if the format is unknown, InternalError if no key can
   * decrypt the bytes.
   */
  decode(key: string, stored: Uint8Array): KubeObject {
    const known = this.#ownWrites.take(key, stored);
    if (known) return known;
    const bytes = this.#encryption?.open(key, stored).bytes ?? stored;
    const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    if (buffer.subarray(0, MARK.length).equals(MARK)) {
      return this.#restoreManagedFields(
        this.#packr.unpack(buffer.subarray(MARK.length)) as PackedObject,
      ); // Written by Sagong.
    }
    const others = fromKubernetesBytes(buffer, this.#schema);
    if (others) return others;
    const why = isEncrypted(bytes)
      ? "it is encrypted, and the server was started without --encryption-provider-config"
      : "its value is neither msgpack nor JSON nor Kubernetes' protobuf";
    throw new ApiError("StorageReadError", `Cannot read ${STORE_ROOT}${key}: ${why}`);
  }

  #restoreManagedFields(stored: PackedObject): KubeObject {
    const { managed, ...object } = stored;
    if (!managed) return stored;
    const managedFields = this.#managedFields.fromStored(managed);
    return { ...object, metadata: { ...object.metadata, managedFields } };
  }
}
