/** A client of unusual requests (unusual-request.ts). Its leases expire or are revoked. */
import { OwnedLease } from "./lease-calls.ts";
import { randomBetween, randomChance } from "./random-choices.ts";
import type { TrafficProfile } from "./traffic-profile.ts";
import { TrafficClient } from "./traffic-client.ts";
import type { TrafficRun } from "./traffic-run.ts";
import { nextUnusualRequest, unusualKeys } from "./unusual-request.ts";

const TTL_SECONDS: readonly [number, number] = [2, 6];
/** Number of requests with one lease. */
const REQUESTS: readonly [number, number] = [3, 12];

export async function runUnusualClient(
  run: TrafficRun,
  { name, profile }: { readonly name: string; readonly profile: TrafficProfile },
): Promise<void> {
  const client = new TrafficClient(name, run);
  const { random } = client;
  const material = {
    random,
    keys: unusualKeys(profile.longKeyBytes),
    newValue: (): string => run.uniqueValue(name),
  };
  while (!run.isStopping) {
    const owned = new OwnedLease(client, { ttlSeconds: randomBetween(random, TTL_SECONDS) });
    let lease = (await owned.grant()) ? owned.id.toString() : undefined;
    for (let left = randomBetween(random, REQUESTS); left > 0 && !run.isStopping; left--) {
      const outcome = await client.perform(nextUnusualRequest({ ...material, lease }));
      if (outcome.kind === "refused" && outcome.error.includes("lease")) lease = undefined;
      await client.pauseBetweenActions(profile.thinkMs);
    }
    if (lease !== undefined && randomChance(random, 0.5)) await owned.revoke();
  }
  await client.close();
}
