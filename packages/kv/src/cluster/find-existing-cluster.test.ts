import { createLogger, type LogRecord, VirtualClock } from "@sagong/base";
import { createMemoryChannel, implement, type ServiceImplementation } from "@sagong/rpc";
import { describe, expect, it } from "vitest";
import { loadStoreConfig } from "../config/load-store-config.ts";
import type { StoreConfig } from "../config/store-config.ts";
import { ClusterService, type MemberListRequest } from "../gen/rpc.ts";
import { createJoiningMemberService, findExistingCluster } from "./find-existing-cluster.ts";
import { deriveIdentity } from "./identity.ts";

const CLUSTER = "a=http://h:1,b=http://h:2,c=http://h:3";

function configOf(name: string, url: string): StoreConfig {
  const args = [
    `--name=${name}`,
    `--initial-cluster=${CLUSTER}`,
    "--initial-cluster-state=existing",
  ];
  const loaded = loadStoreConfig([...args, `--initial-advertise-peer-urls=${url}`], {});
  if (loaded.kind !== "config") throw new Error(JSON.stringify(loaded));
  return loaded.config;
}
const CONFIG = configOf("a", "http://h:1");

/** Advances the clock, and lets pending work finish at each step. */
async function elapse(clock: VirtualClock, durationMs: number): Promise<void> {
  for (const endMs = clock.monotonicMs() + durationMs; clock.monotonicMs() < endMs;) {
    await new Promise((done) => setImmediate(done));
    clock.advance(100);
  }
}

/**
 * Starts the search on member a. `peers` has the services of b and c, or undefined if a member does
 * not answer.
 */
function startSearch(
  peers: Readonly<Record<string, ServiceImplementation | undefined>>,
  signal?: AbortSignal,
) {
  const clock = new VirtualClock();
  const records: LogRecord[] = [];
  const found = findExistingCluster(CONFIG, {
    connectPeer: ({ name }) => {
      const service = peers[name];
      return service && createMemoryChannel([service], { clock });
    },
    clock,
    signal,
    logger: createLogger("warn", (record) => records.push(record)),
  });
  return { clock, records, found };
}

describe("findExistingCluster()", () => {
  it("treats the cluster as new as soon as all other members report no data", async () => {
    const { clock, found } = startSearch({
      b: createJoiningMemberService(configOf("b", "http://h:2")),
      c: createJoiningMemberService(configOf("c", "http://h:3")),
    });
    expect(await found).toEqual(deriveIdentity(CONFIG));
    expect(clock.monotonicMs()).toBeLessThan(1_000);
  });

  it("gets the identity from any member that has data, regardless of the third member's state", async () => {
    const header = { clusterId: 7n, memberId: 2n, revision: 0, raftTerm: 1 };
    const members = [
      { id: 99n, name: "a", peerUrls: ["http://h:1"], clientUrls: [], isLearner: false },
    ];
    const { found } = startSearch({
      b: implement(ClusterService, { memberList: () => ({ header, members }) }),
      c: createJoiningMemberService(configOf("c", "http://h:3")),
    });
    expect(await found).toMatchObject({ clusterId: 7n, memberId: 99n, isSettled: true });
  });

  it("uses the newly added member's ID, not a stale ID from a lagging peer", async () => {
    const header = { clusterId: 7n, memberId: 2n, revision: 0, raftTerm: 1 };
    const listed = { name: "a", peerUrls: ["http://h:1"], clientUrls: [], isLearner: false };
    const behind = implement(ClusterService, {
      memberList: ({ linearizable }: MemberListRequest) => ({
        header,
        members: [{ ...listed, id: linearizable ? 99n : 98n }],
      }),
    });
    const { found } = startSearch({ b: behind, c: behind });
    expect(await found).toMatchObject({ memberId: 99n });
  });

  it("keeps waiting for a peer that lists this member, until the wait is cancelled", async () => {
    const header = { clusterId: 7n, memberId: 2n, revision: 0, raftTerm: 1 };
    const self = { id: 99n, name: "", peerUrls: ["http://h:1"], clientUrls: [], isLearner: false };
    const peers: Record<string, ServiceImplementation | undefined> = {};
    const { clock, records, found } = startSearch(peers);
    await elapse(clock, 130_000);
    expect(records).toHaveLength(3);
    peers["c"] = implement(ClusterService, { memberList: () => ({ header, members: [self] }) });
    await elapse(clock, 1_000);
    expect(await found).toMatchObject({ clusterId: 7n, memberId: 99n });
    const stopping = new AbortController();
    const other = startSearch({}, stopping.signal);
    stopping.abort(new Error("stopped"));
    await expect(other.found).rejects.toThrow("stopped");
  });

  it("logs an unresponsive peer within two seconds, and starts without it after ten seconds", async () => {
    const { clock, records, found } = startSearch({
      b: createJoiningMemberService(configOf("b", "http://h:2")),
    });
    await elapse(clock, 2_000);
    expect(records).toMatchObject([
      {
        message: "could not retrieve cluster information from the given URLs yet",
        fields: { silent: "c=http://h:3 (it has no URL)" },
      },
    ]);
    await elapse(clock, 10_000);
    expect(await found).toEqual(deriveIdentity(CONFIG));
  });
});
