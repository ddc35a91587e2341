import { errorText, VirtualClock } from "@sagong/base";
import type { RaftStatus } from "@sagong/raft";
import { describe, expect, it, vi } from "vitest";
import { PutRequest } from "../gen/rpc.ts";
import { RequestBatch } from "../gen/store.ts";
import { Proposals } from "./proposals.ts";
import type { EncodedRequest } from "./request-batch.ts";

class NoLeader extends Error {}

function setup({ leaderId }: { leaderId: bigint | undefined } = { leaderId: 1n }) {
  const clock = new VirtualClock();
  /** The request ids of each proposed batch. */
  const proposed: number[][] = [];
  const kinds: unknown[][] = [];
  const turn: (() => void)[] = [];
  const listeners = new Set<(status: RaftStatus) => void>();
  const state = {
    leaderId,
    boundTerm: 1 as number | undefined,
    commitIndex: 5,
    appliedIndex: 5,
    lastSliceMs: -Infinity,
    refusal: undefined as Error | undefined,
  };
  const status = (): RaftStatus => ({
    nodeId: 1n,
    role: "follower",
    term: 1,
    leaderId: state.leaderId,
    commitIndex: state.commitIndex,
    appliedIndex: state.appliedIndex,
    lastIndex: state.commitIndex,
  });
  const raft = {
    propose: (data: Uint8Array) => {
      if (state.refusal) throw state.refusal;
      if (state.leaderId === undefined) throw new NoLeader();
      const { memberId, firstSequence, requests } = RequestBatch.decode(data);
      expect(memberId).toBe(1n);
      kinds.push(requests.map(({ request }) => request?.kind));
      proposed.push(requests.map((_, i) => firstSequence + i));
      return state.boundTerm;
    },
    status,
    onLeaderChange: (listener: (status: RaftStatus) => void) => {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    },
  };
  const onFailed = vi.fn<() => void>();
  const proposals = new Proposals<string, string>({
    memberId: 1n,
    raft,
    clock,
    timeoutMs: 7_000,
    electionTimeoutMs: 1_000,
    lastSliceMs: () => state.lastSliceMs,
    isRetryable: (error) => error instanceof NoLeader,
    firstId: 100,
    respond: (result) => {
      if (result.startsWith("refuse")) throw new Error(result);
      return result;
    },
    onFailed,
    afterCurrent: (callback) => void turn.push(callback),
  });
  const endTurn = (): void => {
    for (const callback of turn.splice(0)) callback();
  };
  const leaderChanges = (to: bigint | undefined): void => {
    state.leaderId = to;
    for (const listener of listeners) listener(status());
  };
  return { clock, proposed, kinds, proposals, state, leaderChanges, endTurn, onFailed };
}

const REQUEST: EncodedRequest = putOf(1);

function putOf(bytes: number): EncodedRequest {
  const put = PutRequest.create({ value: new Uint8Array(bytes) });
  return { kind: "put", body: PutRequest.encode(put), requester: undefined };
}

/**
 * Returns the error text of `promise`. The handler is attached now, so the result can be awaited
 * later.
 */
function captureRefusal(promise: PromiseLike<unknown>): Promise<string> {
  return Promise.resolve(promise).then(
    () => "not refused",
    (error: unknown) => errorText(error),
  );
}

describe("Proposals", () => {
  it("propose() batches the requests of one event loop turn, and resolves each request by its ID", async () => {
    const { proposals, proposed, endTurn } = setup();
    const a = proposals.propose(REQUEST);
    const b = proposals.propose(REQUEST);
    endTurn();
    const c = proposals.propose(REQUEST);
    endTurn();
    expect(proposed).toEqual([[100, 101], [102]]);
    expect(proposals.complete(101, "b")).toBe(true);
    expect(proposals.complete(100, "a")).toBe(true);
    expect(proposals.complete(100, "a")).toBe(false);
    expect(proposals.complete(102, "refuse c")).toBe(true);
    expect(await Promise.all([a, b])).toEqual(["a", "b"]);
    expect(await captureRefusal(c)).toBe("refuse c");
  });

  it.each([
    ["is applied", "done"],
    ["is not among them", "etcdserver: request timed out"],
    ["waits for a member that has stopped applying", "etcdserver: request timed out"],
  ])(
    "propose() waits while committed entries are applied, until the request %s",
    async (end, expected) => {
      const { proposals, clock, state, endTurn } = setup();
      const outcome = Promise.resolve(proposals.propose(REQUEST)).catch(errorText);
      endTurn();
      const work = (seconds: number): void => {
        for (let i = 0; i < seconds; i++) {
          state.lastSliceMs = clock.monotonicMs();
          state.commitIndex++;
          clock.advance(1_000);
        }
      };
      work(30);
      expect(proposals.pendingCount).toBe(1);
      if (end === "is applied") proposals.complete(100, "done");
      else if (end === "is not among them") {
        state.appliedIndex = 12;
        work(1);
      } else clock.advance(7_000);
      expect([proposals.pendingCount, await outcome]).toEqual([0, expected]);
    },
  );

  it("propose() starts a new batch at 512 KiB", () => {
    const { proposals, proposed, endTurn } = setup();
    for (let i = 0; i < 3; i++) proposals.propose(putOf(300 * 1024));
    expect(proposed).toEqual([[100, 101]]);
    endTurn();
    expect(proposed).toEqual([[100, 101], [102]]);
  });

  it("propose() holds batches back while there is no leader, and keeps their order", async () => {
    const { proposals, proposed, leaderChanges, endTurn } = setup({ leaderId: undefined });
    const a = proposals.propose(REQUEST);
    endTurn();
    const b = proposals.propose(REQUEST);
    endTurn();
    expect(proposed).toEqual([]);
    leaderChanges(2n);
    expect(proposed).toEqual([[100], [101]]);
    proposals.complete(100, "a");
    proposals.complete(101, "b");
    expect(await Promise.all([a, b])).toEqual(["a", "b"]);
  });

  it("propose() does not propose a request twice when the leader changes", async () => {
    const { proposals, proposed, leaderChanges, endTurn } = setup();
    const a = proposals.propose(REQUEST);
    endTurn();
    leaderChanges(undefined);
    leaderChanges(2n);
    expect(proposed).toHaveLength(1);
    proposals.complete(100, "a");
    await a;
  });

  it("onApplied() proposes a batch again once a later term shows that it is lost", () => {
    const { proposals, proposed, state, endTurn } = setup();
    for (const term of [1, 1, undefined, 2]) {
      state.boundTerm = term;
      void proposals.propose(REQUEST);
      endTurn();
    }
    proposals.complete(101, "applied");
    proposals.onApplied(1);
    expect(proposed).toHaveLength(4);
    proposals.onApplied(2);
    expect(proposed.slice(4)).toEqual([[100]]);
  });

  it("onApplied() does not repeat a request whose client has left", async () => {
    const { proposals, kinds, state, endTurn } = setup();
    const client = new AbortController();
    const left = captureRefusal(proposals.propose({ ...REQUEST, call: client }));
    const waiting = proposals.propose(REQUEST);
    endTurn();
    client.abort();
    for (const term of [2, 3]) {
      state.boundTerm = term;
      proposals.onApplied(term);
    }
    expect(kinds.map(String)).toEqual(["put,put", "txn,put", "txn,put"]);
    expect(await left).toMatch("canceled");
    proposals.complete(101, "applied");
    expect(await waiting).toBe("applied");
  });

  it("onSnapshot() keeps a batch that the snapshot may contain from being proposed again", async () => {
    const { proposals, proposed, state, endTurn } = setup();
    const [past] = [1, 2, 3].map((term) => {
      state.boundTerm = term;
      const refusal = captureRefusal(proposals.propose(REQUEST));
      endTurn();
      return refusal;
    });
    proposals.onSnapshot(2);
    proposals.onApplied(4);
    expect(await past).toMatch("request timed out");
    expect(proposed.slice(3)).toEqual([[102]]);
  });

  it("propose() uses etcd's timeout messages, including the message for a leader change", async () => {
    const { proposals, clock, leaderChanges, endTurn, onFailed } = setup();
    const lost = captureRefusal(proposals.propose(REQUEST));
    endTurn();
    clock.advance(1_000);
    leaderChanges(2n);
    clock.advance(500);
    const slow = captureRefusal(proposals.propose(REQUEST));
    endTurn();
    clock.advance(5_500);
    expect(await lost).toMatch(
      "etcdserver: request timed out, possibly due to previous leader failure",
    );
    expect(proposals.pendingCount).toBe(1);
    clock.advance(1_500);
    expect(await slow).toMatch(/^etcdserver: request timed out$/);
    expect(proposals.pendingCount).toBe(0);
    expect(onFailed).toHaveBeenCalledTimes(2);
  });

  it("propose() drops a request that timed out while it waited for a leader", async () => {
    const { proposals, proposed, clock, leaderChanges, endTurn } = setup({ leaderId: undefined });
    const lost = Promise.resolve(proposals.propose(REQUEST));
    endTurn();
    clock.advance(7_000);
    await expect(lost).rejects.toMatchObject({ code: "timeout", isNotApplied: true });
    leaderChanges(2n);
    expect(proposed).toEqual([]);
  });

  it("propose() rejects when applying lags by 5,000 entries or Raft's queue is full", async () => {
    const { proposals, state, endTurn } = setup();
    state.commitIndex = 5_006;
    expect(() => proposals.propose(REQUEST)).toThrow("etcdserver: too many requests");
    state.commitIndex = 5;
    state.refusal = new Error("uncommitted entries over the limit");
    const refused = captureRefusal(proposals.propose(REQUEST));
    endTurn();
    expect(await refused).toMatch("etcdserver: too many requests");
    expect(proposals.pendingCount).toBe(0);
  });

  it("propose() rejects when 20,000 requests are pending", () => {
    const { proposals } = setup();
    for (let i = 0; i < 20_000; i++) proposals.propose(REQUEST);
    expect(() => proposals.propose(REQUEST)).toThrow("etcdserver: too many requests");
  });

  it('leave() fails unsent requests with "no leader", but keeps requests that were already proposed', async () => {
    const { proposals, proposed, state, endTurn } = setup();
    const offered = proposals.propose(REQUEST);
    endTurn();
    state.leaderId = undefined;
    const waiting = captureRefusal(proposals.propose(REQUEST));
    endTurn();
    const gathered = captureRefusal(proposals.propose(REQUEST));
    proposals.leave();
    endTurn();
    expect([await waiting, await gathered]).toEqual([
      "etcdserver: no leader",
      "etcdserver: no leader",
    ]);
    expect(() => proposals.propose(REQUEST)).toThrow("etcdserver: no leader");
    expect(proposed).toEqual([[100]]);
    proposals.complete(100, "a");
    expect(await offered).toBe("a");
  });

  it("close() fails pending and later requests", async () => {
    const { proposals, proposed, endTurn } = setup();
    const waiting = captureRefusal(proposals.propose(REQUEST));
    proposals.close(new Error("stopping"));
    expect(await waiting).toMatch("stopping");
    expect(() => proposals.propose(REQUEST)).toThrow("stopping");
    endTurn();
    expect(proposed).toEqual([]);
  });
});
