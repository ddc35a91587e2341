/** The header fields of gRPC requests (gRPC over HTTP/2, "Requests"). */
import { BoundedMap } from "@sagong/base";
import type { CallOptions } from "../../channel.ts";
import { type Metadata, RpcError, StatusCode } from "../../status.ts";
import { checkTrailerFields } from "../connection/message-fields.ts";
import type { HeaderField } from "../hpack/header-field.ts";

/**
 * Maximum number of cached header lists and timeouts. Programs have fewer methods than this, and
 * reuse their timeouts.
 */
const KEPT_MAX = 256;
/** The specification allows eight digits. */
const TIMEOUT_DIGITS_MAX = 99_999_999;
/** Fields of the protocol itself, which metadata must not contain. */
const RESERVED: ReadonlySet<string> = new Set([
  "content-type",
  "te",
  "host",
  "user-agent",
  "content-length",
]);

export interface RequestFieldsOptions {
  readonly scheme: "http" | "https";
  readonly authority: string;
}

/** Creates the header fields for the requests of one channel. The same method always gets the same list. */
export class RequestFields {
  readonly #options: RequestFieldsOptions;
  readonly #heads = new BoundedMap<string, readonly HeaderField[]>(KEPT_MAX);
  readonly #timeouts = new BoundedMap<string, readonly HeaderField[]>(KEPT_MAX);

  constructor(options: RequestFieldsOptions) {
    this.#options = options;
  }

  /** The fields that all requests to a method share. */
  commonFieldsFor(path: string): readonly HeaderField[] {
    return this.#heads.getOrInsertComputed(path, () => this.#buildCommonFields(path));
  }

  /**
   * The additional fields of a call; undefined if there are none. Throws `RpcError` if the metadata
   * contains invalid fields.
   */
  extraFieldsFor({ timeoutMs, metadata }: CallOptions): readonly HeaderField[] | undefined {
    const timeout = timeoutMs === undefined ? undefined : this.#timeoutFields(timeoutMs);
    if (metadata === undefined) return timeout;
    const fields = fieldsOf(metadata);
    return timeout === undefined ? fields : [...timeout, ...fields];
  }

  #buildCommonFields(path: string): readonly HeaderField[] {
    const indexing = "incremental";
    return [
      { name: ":method", value: "POST", indexing },
      { name: ":scheme", value: this.#options.scheme, indexing },
      { name: ":path", value: path, indexing },
      { name: ":authority", value: this.#options.authority, indexing },
      { name: "te", value: "trailers", indexing },
      { name: "content-type", value: "application/grpc", indexing },
      { name: "grpc-accept-encoding", value: "identity,gzip", indexing },
      { name: "user-agent", value: "grpc-sagong", indexing },
    ];
  }

  #timeoutFields(timeoutMs: number): readonly HeaderField[] {
    return this.#timeouts.getOrInsertComputed(timeoutText(timeoutMs), (value) => [
      { name: "grpc-timeout", value },
    ]);
  }
}

/** Formats a timeout. Rounded up, so that the server does not give up before its client. */
function timeoutText(timeoutMs: number): string {
  const ms = Math.max(1, Math.ceil(timeoutMs));
  if (ms <= TIMEOUT_DIGITS_MAX) return `${ms}m`;
  return `${Math.min(TIMEOUT_DIGITS_MAX, Math.ceil(ms / 1_000))}S`;
}

function fieldsOf(metadata: Metadata): HeaderField[] {
  const fields = Object.entries(metadata).map(([name, value]) => ({ name, value }));
  for (const { name } of fields) {
    if (RESERVED.has(name) || name.startsWith("grpc-"))
      throw invalidMetadataError(`${name} is reserved`);
  }
  const { fault } = checkTrailerFields(fields);
  if (fault !== undefined) throw invalidMetadataError(fault);
  return fields;
}

function invalidMetadataError(fault: string): RpcError {
  return new RpcError(StatusCode.internal, `Cannot send the metadata of a call: ${fault}`);
}
