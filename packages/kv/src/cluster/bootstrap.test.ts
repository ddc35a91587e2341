import { silentLogger, VirtualClock } from "@sagong/base";
import type { LogPosition } from "@sagong/raft";
import { createMemoryChannel } from "@sagong/rpc";
import { describe, expect, it } from "vitest";
import { createBootstrapService } from "./bootstrap-service.ts";
import { Bootstrap } from "./bootstrap.ts";
import type { ClusterIdentity } from "./identity.ts";

const IDENTITY: ClusterIdentity = {
  clusterId: 9n,
  memberId: 1n,
  members: ["emptied", "leader", "follower"].map((name, i) => ({
    id: BigInt(i + 1),
    name,
    peerUrls: [],
  })),
};

const endingAt = (lastIndex: number): LogPosition => ({ term: 1, lastTerm: 1, lastIndex });

/** Starts the emptied member. Each of its questions is answered at once, but arrives only on demand. */
function startBootstrap(lastIndexes: Record<string, number>) {
  const clock = new VirtualClock();
  const inFlight = new Map<string, () => void>();
  const admitted: LogPosition[] = [];
  const bootstrap = new Bootstrap({
    identity: IDENTITY,
    mayHaveBegun: true,
    root: "emptied.etcd",
    connectPeer: ({ name }) => {
      const service = createBootstrapService(IDENTITY, {
        isNew: () => false,
        handleRejoin: () => endingAt(lastIndexes[name] ?? 0),
        knowsMember: () => true,
        mayLeave: () => false,
      });
      const channel = createMemoryChannel([service], { clock });
      const unary = channel.unary.bind(channel);
      channel.unary = async (...call) => {
        const answer = await unary(...call);
        await new Promise<void>((resolve) => inFlight.set(name, resolve));
        return answer;
      };
      return channel;
    },
    clock,
    logger: silentLogger,
    onAdmitted: async (point) => void admitted.push(point),
    onRefused: () => expect.unreachable("refused"),
    onRemoved: () => expect.unreachable("removed"),
    onFatal: (error) => expect.unreachable(String(error)),
  });
  bootstrap.start();
  /** Waits until the peer has answered a question, or the member has stopped asking. */
  const waitForAnswer = async (name: string): Promise<void> => {
    while (!inFlight.has(name) && admitted.length === 0) {
      await new Promise((done) => setImmediate(done));
      clock.advance(1);
    }
  };
  const deliver = async (name: string): Promise<void> => {
    await waitForAnswer(name);
    inFlight.get(name)?.();
    inFlight.delete(name);
    await waitForAnswer(name);
  };
  return { admitted, deliver };
}

describe("Bootstrap", () => {
  it("covers an entry that the leader commits and loses between two answers", async () => {
    const lastIndexes = { leader: 7, follower: 7 };
    const { admitted, deliver } = startBootstrap(lastIndexes);
    await deliver("follower");
    // The follower acknowledges entry 8, as the emptied member did. The leader commits it, and
    // crashes before its own sync. The follower's next answer is already in flight, without it.
    lastIndexes.follower = 8;
    for (const name of ["leader", "follower", "leader", "leader"]) await deliver(name);
    expect(admitted).toEqual([]);

    await deliver("follower");

    expect(admitted).toEqual([endingAt(8)]);
  });
});
