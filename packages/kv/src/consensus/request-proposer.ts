/**
 * The interface through which a member's components write to the log. It takes a request and
 * returns the response once the request is applied.
 */
import type { Deferred } from "@sagong/base";
import type { ApplyResponse, ApplyResult } from "../apply/applier.ts";
import {
  REQUEST_TYPES,
  type RequestKind,
  type Requests,
  type Responses,
} from "../apply/request-types.ts";
import type { AuthStore } from "../auth/auth-store.ts";
import { MEMBER } from "../auth/authorization.ts";
import { StoreError } from "../errors/store-error.ts";
import { Requester } from "../gen/store.ts";
import type { Proposals } from "./proposals.ts";
import type { EncodedRequest } from "./request-batch.ts";

interface ProposerDependencies {
  readonly proposals: Pick<Proposals<ApplyResult, ApplyResponse>, "propose">;
  readonly auth: Pick<AuthStore, "isEnabled">;
  readonly maxRequestBytes: number;
  /** Returns true if the disk lags too far behind to accept more work. */
  readonly isBackedUp: () => boolean;
}

/**
 * Approximate overhead of a request in the log. It counts towards the request size limit, as in
 * etcd.
 */
const ENVELOPE_BYTES = 32;

export class RequestProposer {
  readonly #parts: ProposerDependencies;

  constructor(parts: ProposerDependencies) {
    this.#parts = parts;
  }

  /**
   * Returns the response with its header. Throws or rejects if the member or the state machine
   * refuses the request. `requester` is undefined while authentication is disabled. `encoded` is the
   * encoded request if the caller has it.
   *
   * The method is not async, because each additional promise measurably reduces the number of puts
   * per second.
   */
  propose<Kind extends RequestKind>(
    kind: Kind,
    request: Requests[Kind],
    requester: Requester | undefined,
    encoded?: Uint8Array,
    call?: EncodedRequest["call"],
  ): PromiseLike<Responses[Kind]> {
    const { message } = REQUEST_TYPES[kind];
    const body = encoded ?? message.encode(request);
    return this.#propose(kind, body, requester, call);
  }

  /** Proposes a request of the member itself. */
  async proposeOwn<Kind extends RequestKind>(
    kind: Kind,
    request: Requests[Kind],
  ): Promise<Responses[Kind]> {
    return await this.propose(kind, request, this.#parts.auth.isEnabled ? MEMBER : undefined);
  }

  #propose<Kind extends RequestKind>(
    kind: Kind,
    body: Uint8Array,
    requester: Requester | undefined,
    call: EncodedRequest["call"],
  ): Deferred<Responses[Kind]> {
    const { proposals, maxRequestBytes, isBackedUp } = this.#parts;
    if (isBackedUp()) throw new StoreError("tooManyRequests");
    const bytes = body.length + ENVELOPE_BYTES;
    if (bytes > maxRequestBytes && bytes > (REQUEST_TYPES[kind].bytesMax ?? 0)) {
      throw new StoreError("requestTooLarge");
    }
    const encoded = requester && Requester.encode(requester);
    // The applier answers each kind of request with its own type of response.
    return proposals.propose({ kind, body, requester: encoded, call }) as Deferred<Responses[Kind]>;
  }
}
