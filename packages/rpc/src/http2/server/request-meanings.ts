/**
 * Interprets the header sections of one connection. Clients repeat their requests, and the decoder
 * returns the same list object for the same block. The result can therefore be found by identity.
 */
import type { AnyMethod } from "../../message/method.ts";
import { RpcError, StatusCode } from "../../status.ts";
import { GZIP, IDENTITY, type NonGrpcRequest, parseRequestHead } from "./request-head.ts";
import type { HeaderField } from "../hpack/header-field.ts";
import type { CallRequest } from "./server-call.ts";

/** Number of cached lists. The decoder caches the same number of blocks. */
const KNOWN_MAX = 8;

export interface MethodEntry {
  readonly method: AnyMethod;
  /** A function of the kind in `method.kind`. `implement()` has checked its type. */
  readonly handler: unknown;
}

/** A gRPC call, a plain HTTP request, or an error with which the request is refused. */
export type RequestRoute =
  | { readonly kind: "call"; readonly fields: readonly HeaderField[]; readonly call: CallRequest }
  | {
      readonly kind: "http";
      readonly fields: readonly HeaderField[];
      readonly head: NonGrpcRequest;
    }
  | { readonly kind: "refused"; readonly fields: readonly HeaderField[]; readonly error: RpcError };

export class RequestRouteCache {
  readonly #methods: ReadonlyMap<string, MethodEntry>;
  readonly #known: RequestRoute[] = [];

  /** `methods` is keyed by path. */
  constructor(methods: ReadonlyMap<string, MethodEntry>) {
    this.#methods = methods;
  }

  of(fields: readonly HeaderField[]): RequestRoute {
    for (const known of this.#known) if (known.fields === fields) return known;
    const meaning = this.#parse(fields);
    if (this.#known.length === KNOWN_MAX) this.#known.shift();
    this.#known.push(meaning);
    return meaning;
  }

  #parse(fields: readonly HeaderField[]): RequestRoute {
    const head = parseRequestHead(fields);
    if ("httpStatus" in head) return { kind: "http", fields, head };
    const refusalMeaning = (text: string, trailers = {}): RequestRoute => {
      const error = new RpcError(StatusCode.unimplemented, text, { trailers });
      return { kind: "refused", fields, error };
    };
    const entry = this.#methods.get(head.path);
    if (entry === undefined) {
      return refusalMeaning(`The server does not implement the method ${head.path}`);
    }
    if (head.encoding !== IDENTITY && head.encoding !== GZIP) {
      const text = `Cannot read messages encoded by "${head.encoding}", expected identity or gzip`;
      return refusalMeaning(text, { "grpc-accept-encoding": `${IDENTITY},${GZIP}` });
    }
    const { method, handler } = entry;
    return { kind: "call", fields, call: { head, fields, method, handler } };
  }
}
