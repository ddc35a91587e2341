import { silentLogger, VirtualClock } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { Repair } from "./repair.ts";

/** Starts the repair of member 1, which lasts until the end of the test. Its peers are 2 and 3. */
function startLongRepair() {
  const clock = new VirtualClock();
  const saving = new AbortController();
  const successors: bigint[] = [];
  let role = "follower";
  const options = {
    memberId: 1n,
    refillable: { isHeld: true, close: () => saving.abort() },
    declarations: { damaged: [] },
    membership: { list: () => [1n, 2n, 3n].map((id) => ({ id, isLearner: false })) },
    raft: {
      status: () => ({ role }),
      transferLeadership: async (id: bigint) => {
        successors.push(id);
        role = "follower";
      },
    },
    report: async () => {},
    saveState: () => new Promise((resolve) => saving.signal.addEventListener("abort", resolve)),
    clock,
    logger: silentLogger,
    onFatal: (error: unknown) => expect.fail(String(error)),
  };
  const repair = new Repair(options as unknown as ConstructorParameters<typeof Repair>[0]);
  repair.start();
  const becomeLeader = async (): Promise<void> => {
    await new Promise((done) => setImmediate(done));
    role = "leader";
    clock.advance(500);
    await new Promise((done) => setImmediate(done));
  };
  return { repair, successors, becomeLeader };
}

describe("Repair", () => {
  it("hands over leadership that the member gets during the repair", async () => {
    const { repair, successors, becomeLeader } = startLongRepair();
    await becomeLeader();
    expect(successors).toEqual([2n]);
    await repair.close();
  });

  it("chooses another peer if leadership comes back, because the first may be damaged, too", async () => {
    const { repair, successors, becomeLeader } = startLongRepair();
    await becomeLeader();
    await becomeLeader();
    expect(successors).toEqual([2n, 3n]);
    await repair.close();
  });
});
