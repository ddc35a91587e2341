/** A key-value client. Sends requests one at a time, with pauses. */
import type { KvPair, KvResponse } from "../history/history.ts";
import { nextKvRequest } from "./kv-request.ts";
import type { TrafficProfile } from "./traffic-profile.ts";
import { TrafficClient } from "./traffic-client.ts";
import type { TrafficRun } from "./traffic-run.ts";

export interface KvClientOptions {
  readonly name: string;
  readonly run: TrafficRun;
  readonly profile: TrafficProfile;
}

/** Resolves when the run is stopping and the last call is over. */
export async function runKvClient({ name, run, profile }: KvClientOptions): Promise<void> {
  const client = new TrafficClient(name, run);
  const known = new Map<string, number>();
  await client.pauseBetweenActions(profile.thinkMs);
  while (!run.isStopping) {
    const request = nextKvRequest(client, profile, known);
    if (!run.allows(request)) continue;
    const outcome = await client.perform(request);
    if (outcome.kind === "answered") rememberRevisions(known, outcome.response);
    await client.pauseBetweenActions(profile.thinkMs);
  }
  await client.close();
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
