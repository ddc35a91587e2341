/** Proposes a client's request: waits for its turn, finds its user, checks the quota, and hands it to Raft. */
import {
  REQUEST_TYPES,
  type RequestKind,
  type Requests,
  type Responses,
} from "../apply/request-types.ts";
import type { Authenticator, Caller } from "../authentication/authenticator.ts";
import type { DiskBudget } from "../backend/disk-budget.ts";
import type { RequestProposer } from "../consensus/request-proposer.ts";
import { StoreError } from "../errors/store-error.ts";
import { Lane } from "../fairness/client.ts";
import type { Fairness } from "../fairness/open-fairness.ts";
import { costOfWrite, keyOfWrite, SMALL_WRITE_COST } from "../fairness/write-cost.ts";
import type { Quota } from "../upkeep/space-quota.ts";

interface ClientProposerParts {
  readonly log: RequestProposer;
  readonly fairness: Fairness;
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
  readonly #fairness: Fairness;
  readonly #quota: ClientProposerParts["quota"];
  readonly #space: ClientProposerParts["space"];
  readonly #authenticator: Authenticator;
  readonly #isPlain: ClientProposerParts["isPlain"];

  constructor({ log, fairness, quota, space, authenticator, isPlain }: ClientProposerParts) {
    this.#log = log;
    this.#fairness = fairness;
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
    const { clients, writes } = this.#fairness;
    const body = encoded ?? REQUEST_TYPES[kind].message.encode(request);
    const cost = body.length + costOfWrite(kind, request);
    const key = keyOfWrite(kind, request);
    const ticket = clients.ticketOf(
      caller,
      cost > SMALL_WRITE_COST ? Lane.largeWrite : Lane.write,
      key,
    );
    ticket.bytes = body.length;
    // Services other than KV count their own requests.
    if (key !== undefined) ticket.countRequest();
    return writes.run(ticket, cost, () => this.#proposeNow(kind, request, caller, body));
  }

  #proposeNow<Kind extends RequestKind>(
    kind: Kind,
    request: Requests[Kind],
    caller: Caller | undefined,
    encoded: Uint8Array,
  ): PromiseLike<Responses[Kind]> {
    const requester = this.#authenticator.requesterIfEnabled(caller);
    // Many small deletions must not take the room that their compaction needs.
    const mayDelete = kind === "deleteRange" || kind === "txn" || kind === "leaseRevoke";
    if (mayDelete && this.#space?.isExhausted) throw new StoreError("noSpace");
    const { costBytes, heapBytes = costBytes } = REQUEST_TYPES[kind];
    if (this.#isPlain(caller)) this.#quota.admitPlain(costBytes(request), heapBytes(request));
    else this.#quota.admit(costBytes(request));
    return this.#log.propose(kind, request, requester, encoded, caller);
  }
}
