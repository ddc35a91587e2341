/**
 * A key-value client. Sends requests one at a time, with pauses. Uses either a single channel or
 * the store's own client.
 */
import type { KvPair, KvRequest, KvResponse, Outcome } from "../history/history.ts";
import { FailoverCaller } from "./failover-caller.ts";
import { nextKvRequest } from "./kv-request.ts";
import type { TrafficProfile } from "./traffic-profile.ts";
import { TrafficClient } from "./traffic-client.ts";
import type { TrafficRun } from "./traffic-run.ts";

export interface KvClientOptions {
  readonly name: string;
  readonly run: TrafficRun;
  readonly profile: TrafficProfile;
  /** Whether to use `@sagong/kv/client`, which retries safe requests on other members. */
  readonly failsOver: boolean;
}

/** Resolves when the run is stopping and the last call is over. */
export async function runKvClient({
  name,
  run,
  profile,
  failsOver,
}: KvClientOptions): Promise<void> {
  const client = new TrafficClient(name, run);
  const failover = failsOver ? new FailoverCaller(client) : undefined;
  const perform = (request: KvRequest): Promise<Outcome> =>
    failover ? failover.perform(request) : client.perform(request);
  const known = new Map<string, number>();
  await client.pauseBetweenActions(profile.thinkMs);
  while (!run.isStopping) {
    const request = nextKvRequest(client, profile, known);
    if (!run.allows(request)) continue;
    const outcome = await perform(request);
    if (outcome.kind === "answered") rememberRevisions(known, outcome.response);
    await client.pauseBetweenActions(profile.thinkMs);
  }
  await Promise.all([client.close(), failover?.close()]);
}

/** Remembers the revisions in a response, for later compare-and-swap requests. */
function rememberRevisions(known: Map<string, number>, response: KvResponse): void {
  if (response.kind === "txn") {
    for (const answer of response.answers) rememberRevisions(known, answer);
  }
  if (response.kind !== "range") return;
  for (const { key, modRevision } of response.kvs satisfies readonly KvPair[]) {
    known.set(key, modRevision);
  }
}
