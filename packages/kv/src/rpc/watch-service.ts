/**
 * etcdserverpb.Watch. It passes a stream's requests to its session, which sends the responses. The
 * session is closed when the stream ends for any reason (client, deadline, missing leader, server).
 */
import { implement, type Outbox, type ServerCall, type ServiceImplementation } from "@sagong/rpc";
import type { GuardedKeys } from "../apply/guarded-keys.ts";
import type { Access } from "../authentication/access.ts";
import type { StartupGate } from "../consensus/startup-gate.ts";
import { StoreError } from "../errors/store-error.ts";
import { Lane } from "../fairness/client.ts";
import type { Fairness } from "../fairness/open-fairness.ts";
import {
  type WatchCreateRequest,
  type WatchRequest,
  type WatchResponse,
  WatchService,
} from "../gen/rpc.ts";
import { statusText } from "./status-codes.ts";
import type { WatchBudget } from "./watch-budget.ts";
import { WatchResponses } from "./watch-response.ts";
import { WatchSession, type WatchSessionDependencies } from "./watch-session.ts";

interface WatchServiceDependencies extends Omit<
  WatchSessionDependencies,
  "responses" | "budget" | "onClosed" | "closed" | "refusalOf" | "oldestRevision"
> {
  /** The open sessions, for metrics. */
  readonly sessions: Set<WatchSession>;
  readonly closedTo: (call: ServerCall) => GuardedKeys | undefined;
  /** The oldest revision that callers without access to guarded keys may watch. */
  readonly oldestRevisionOf: (call: ServerCall) => number;
  readonly budgetOf: (call: ServerCall) => WatchBudget;
  readonly access: Access;
  readonly fairness: Fairness;
  /** Requests are read only when the member has caught up after its start. */
  readonly startup: Pick<StartupGate, "isOpen" | "wait">;
}

export function createWatchService(dependencies: WatchServiceDependencies): ServiceImplementation {
  const responses = new WatchResponses(dependencies.header);
  return implement(WatchService, {
    watch: (requests, call) =>
      watch(requests, call, { ...dependencies, responses, budget: dependencies.budgetOf(call) }),
  });
}

function watch(
  requests: AsyncIterable<WatchRequest>,
  call: ServerCall,
  dependencies: WatchServiceDependencies & Pick<WatchSessionDependencies, "responses" | "budget">,
): Outbox<WatchResponse> {
  const { sessions } = dependencies;
  const session = new WatchSession({
    ...dependencies,
    closed: dependencies.closedTo(call),
    oldestRevision: () => dependencies.oldestRevisionOf(call),
    refusalOf: (asked) => watchDenialReason(asked, call, dependencies.access),
    onClosed: () => sessions.delete(session),
  });
  sessions.add(session);
  void receiveRequests(requests, { session, call }, dependencies);
  return session.outbox;
}

function watchDenialReason(
  asked: Pick<WatchCreateRequest, "key" | "rangeEnd">,
  call: ServerCall,
  { auth, authenticator, authorization }: Access,
): string | undefined {
  if (!auth.isEnabled) return undefined;
  try {
    authorization.checkRange(authenticator.requesterOf(call), asked);
    return undefined;
  } catch (error) {
    if (error instanceof StoreError) return statusText(error);
    throw error;
  }
}

/** Never rejects. If the client closes only its side of the stream, its watches continue, as in etcd. */
async function receiveRequests(
  requests: AsyncIterable<WatchRequest>,
  { session, call }: { readonly session: WatchSession; readonly call: ServerCall },
  { startup, fairness: { clients, turns } }: WatchServiceDependencies,
): Promise<void> {
  try {
    if (!startup.isOpen) await startup.wait();
    for await (const request of requests) {
      const asked = request.requestUnion;
      const key = asked?.kind === "createRequest" ? asked.value.key : undefined;
      await turns.run(clients.admit(call, Lane.watch, key), () => session.handle(request));
      await session.waitForRoom();
    }
  } catch (error) {
    session.outbox.abandon(error);
  }
}
