/**
 * The deterministic state machine. It applies the requests of the log one by one, with the same
 * result on every member. `request-types.ts` defines the effect of each request. A refused request
 * is a result, not a failure. Any error other than `StoreError` stops the member.
 */
import { Authorization } from "../auth/authorization.ts";
import { StoreError } from "../errors/store-error.ts";
import type { InternalRequest, Requester } from "../gen/store.ts";
import type { Change } from "../mvcc/change.ts";
import { isSteps, type Steps, type Wait } from "../mvcc/steps.ts";
import { AlarmsAndDowngrade } from "./alarms-and-downgrade.ts";
import { KeyOperations } from "./key-operations.ts";
import {
  type ApplyContext,
  type ReplicatedState,
  REQUEST_TYPES,
  type RequestKind,
  type Requests,
  type Responses,
} from "./request-types.ts";
import { ChecksumRecords } from "./served-records.ts";

export type ApplyResponse = Responses[RequestKind];

/** `revision` is the revision of the store after the request, as in the response's header. */
export type ApplyResult =
  | {
      readonly response: ApplyResponse;
      readonly revision: number;
      readonly changes: readonly Change[];
    }
  | { readonly error: StoreError; readonly revision: number };

export class Applier {
  readonly declarations: AlarmsAndDowngrade = new AlarmsAndDowngrade();
  readonly served: ChecksumRecords = new ChecksumRecords();
  readonly keys: KeyOperations;
  readonly #state: ReplicatedState;
  readonly #rights: Authorization;

  constructor(parts: Omit<ReplicatedState, "keys" | "declarations" | "served">) {
    const { store, lessor, auth, members, backend } = parts;
    const { declarations, served } = this;
    this.keys = new KeyOperations(store, lessor);
    this.#state = { keys: this.keys, store, lessor, auth, declarations, served, members, backend };
    this.#rights = new Authorization(auth, store);
  }

  /** If the result is steps, the caller must run all of them before the next request. */
  apply(
    { request, requester }: InternalRequest,
    context: ApplyContext,
  ): ApplyResult | Steps<ApplyResult, Wait> {
    if (!request) throw new Error("A log entry holds no request that this version knows");
    try {
      const work = this.#run(request, requester, context);
      return isSteps<ApplyResponse>(work) ? this.#applyInSteps(work) : this.#accept(work);
    } catch (error) {
      return this.#refuse(error);
    }
  }

  *#applyInSteps(steps: Steps<ApplyResponse, Wait>): Steps<ApplyResult, Wait> {
    try {
      return this.#accept(yield* steps);
    } catch (error) {
      return this.#refuse(error);
    }
  }

  #accept(response: ApplyResponse): ApplyResult {
    const { store } = this.#state;
    const changes = store.endTransaction();
    return { response, revision: store.revision, changes };
  }

  #refuse(error: unknown): ApplyResult {
    const { store } = this.#state;
    if (!(error instanceof StoreError)) throw error;
    if (store.hasChanges) {
      throw new Error(`A refused request left changes behind: ${error.message}`, { cause: error });
    }
    return { error, revision: store.revision };
  }

  #run<Kind extends RequestKind>(
    { kind, value }: { readonly kind: Kind; readonly value: Requests[Kind] },
    requester: Requester | undefined,
    context: ApplyContext,
  ): Responses[Kind] | Steps<Responses[Kind], Wait> {
    const type = REQUEST_TYPES[kind];
    const { auth, declarations } = this.#state;
    // An alarm is reported before a missing permission, as in etcd 3.6.
    if (declarations.alarms.length > 0) declarations.check(type, value);
    if (declarations.isFollowing && isClientChange(kind, value)) {
      throw new StoreError("notSupportedForLearner");
    }
    if (auth.isEnabled) type.authorize(this.#rights, requester, value);
    return type.apply(this.#state, value, context);
  }
}

/** Whether the request changes keys, leases or users, and does not come from a followed etcd. */
function isClientChange(kind: RequestKind, request: Requests[RequestKind]): boolean {
  // The kind determines the type of the request.
  if (kind === "auth") return (request as Requests["auth"]).request?.kind !== "login";
  return kind !== "follow" && REQUEST_TYPES[kind].changesData;
}
