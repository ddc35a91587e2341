/** Proposes a client's request: finds its user, checks the quota, and hands it to Raft. */
import {
  REQUEST_TYPES,
  type RequestKind,
  type Requests,
  type Responses,
} from "../apply/request-types.js";
import type { Authenticator, Caller } from "../authentication/authenticator.js";
import type { DiskBudget } from "../backend/disk-budget.js";
import type { RequestProposer } from "../consensus/request-proposer.js";
import { StoreError } from "../errors/store-error.js";
import type { Quota } from "../upkeep/space-quota.js";

interface ClientProposerParts {
  readonly log: RequestProposer;
  readonly quota: Pick<Quota, "admit" | "admitPlain">;
  readonly space?: Pick<DiskBudget, "isExhausted"> | undefined;
  readonly authenticator: Authenticator;
  /**
   * Whether the caller has no access to guarded keys. Such callers may fill only a part of the
   * store.
   */
  readonly isPlain: (caller: Caller | undefined) => boolean;
}

export class ClientProposer {
  readonly #log: RequestProposer;
  readonly #quota: ClientProposerParts["quota"];
  readonly #space: ClientProposerParts["space"];
  readonly #authenticator: Authenticator;
  readonly #isPlain: ClientProposerParts["isPlain"];

  constructor({ log, quota, space, authenticator, isPlain }: ClientProposerParts) {
    this.#log = log;
    this.#quota = quota;
    this.#space = space;
    this.#authenticator = authenticator;
    this.#isPlain = isPlain;
  }

  /** Like `RequestProposer.propose`. */
  propose<Kind extends RequestKind>(
    kind: Kind,
    request: Requests[Kind],
    caller: Caller | undefined,
    encoded?: Uint8Array,
  ): PromiseLike<Responses[Kind]> {
    const requester = this.#authenticator.requesterIfEnabled(caller);
    // Many small deletions must not take the room that their compaction needs.
    const mayDelete = kind === "deleteRange" || kind === "txn" || kind === "leaseRevoke";
    if (mayDelete && this.#space?.isExhausted) throw new StoreError("noSpace");
    const { costBytes, heapBytes = costBytes } = REQUEST_TYPES[kind];
    if (this.#isPlain(caller)) this.#quota.admitPlain(costBytes(request), heapBytes(request));
    else this.#quota.admit(costBytes(request));
    return this.#log.propose(kind, request, requester, encoded);
  }
}
