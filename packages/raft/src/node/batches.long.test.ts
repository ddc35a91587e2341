/** Tests how a member batches proposals: in the log, in memory and in messages. */
import { type Logger, seededRandom, silentLogger, VirtualClock } from "@sagong/base";
import { describe, expect, it, vi } from "vitest";
import type { Message } from "../core/message.ts";
import { encodeProposals, proposalsOf } from "../core/proposal-batch.ts";
import type { Entry, LogIndex, NodeId, Term } from "../core/types.ts";
import { MemoryLogStorage } from "../storage/memory-log-storage.ts";
import type { Transport, TransportReceiver } from "../transport/transport.ts";
import type { RaftNode } from "./raft-node.ts";
import type { RaftNodeDependencies, RaftNodeOptions } from "./raft-node-options.ts";
import { startRaftNode } from "./start-raft-node.ts";
import type { StateMachine, StateMachineSnapshot } from "./state-machine.ts";

class FakeStateMachine implements StateMachine {
  appliedIndex: LogIndex = 0;
  appliedTerm: Term = 0;
  readonly confState = { voters: [] };
  readonly texts: string[] = [];
  /** The number of bytes in each call of `apply()`. */
  readonly shares: number[] = [];

  apply(entries: readonly Entry[]): void {
    this.shares.push(entries.reduce((sum, { data }) => sum + data.length, 0));
    for (const entry of entries) {
      this.appliedIndex = entry.index;
      this.appliedTerm = entry.term;
      for (const one of proposalsOf(entry)) this.texts.push(new TextDecoder().decode(one));
    }
  }

  flush(): Promise<LogIndex> {
    return Promise.resolve(this.appliedIndex);
  }

  openSnapshot(): Promise<StateMachineSnapshot> {
    return Promise.reject(new Error("there is no image"));
  }

  installSnapshot(): Promise<void> {
    return Promise.reject(new Error("there is no image"));
  }
}

class FakeTransport implements Transport {
  readonly sent: Message[] = [];
  receiver: TransportReceiver | undefined;
  bindsProposals: (peer: NodeId) => boolean = () => true;

  start(receiver: TransportReceiver): void {
    this.receiver = receiver;
  }

  send(messages: readonly Message[]): void {
    this.sent.push(...messages);
  }

  setPeers(): void {}

  reachableSinceMs(): number {
    return 0;
  }

  isReachable(): boolean {
    return true;
  }

  sendSnapshot(): Promise<void> {
    return Promise.reject(new Error("no image is wanted"));
  }

  close(): Promise<void> {
    return Promise.resolve();
  }
}

interface Fixture {
  readonly node: RaftNode;
  readonly machine: FakeStateMachine;
  readonly storage: MemoryLogStorage;
  readonly peers: FakeTransport;
  readonly clock: VirtualClock;
  readonly receive: (message: Message) => void;
}

async function start(
  voters: readonly NodeId[],
  more: {
    readonly options?: Partial<RaftNodeOptions>;
    readonly logger?: Logger;
    readonly snapshotBytes?: () => number;
    readonly isIdle?: () => boolean;
    readonly state?: Pick<RaftNodeDependencies, "stateWriteMs" | "isStateBackedUp">;
  } = {},
): Promise<Fixture> {
  const storage = MemoryLogStorage.create({ index: 0, term: 0, confState: { voters } });
  const [machine, peers, clock] = [new FakeStateMachine(), new FakeTransport(), new VirtualClock()];
  const node = await startRaftNode(
    {
      nodeId: 1n,
      heartbeatMs: 10,
      electionMs: 100,
      snapshotCount: 10_000,
      catchUpEntries: 5_000,
      ...more.options,
    },
    {
      clock,
      random: seededRandom(1),
      logger: more.logger ?? silentLogger,
      storage,
      transport: peers,
      stateMachine: machine,
      ...(more.snapshotBytes ? { snapshotBytes: more.snapshotBytes } : {}),
      ...(more.isIdle ? { isIdle: more.isIdle } : {}),
      ...more.state,
      defer: setImmediate,
    },
  );
  const receive = (message: Message): void => peers.receiver?.receive(message);
  return { node, machine, storage, peers, clock, receive };
}

/** Starts a single member, which becomes leader at once. */
async function startSingleMember(more: Parameters<typeof start>[1] = {}): Promise<Fixture> {
  const fixture = await start([1n], more);
  await vi.waitFor(() => expect(fixture.machine.appliedIndex).toBe(1));
  return fixture;
}

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
const forwardedProposal = (...texts: string[]): Message => ({
  kind: "propose",
  from: 2n,
  to: 1n,
  term: 1,
  data: [encodeProposals(texts.map(bytes))],
});
const heartbeat: Message = { kind: "heartbeat", from: 2n, to: 1n, term: 1, commit: 0, round: 0 };

describe("a leader", () => {
  it("batches local and forwarded proposals of one event loop turn into one entry", async () => {
    const { node, machine, receive } = await startSingleMember();
    node.propose(bytes("a"));
    receive(forwardedProposal("b", "c"));
    node.propose(bytes("d"));
    receive(forwardedProposal("e"));
    await vi.waitFor(() => expect(machine.texts).toEqual(["a", "b", "c", "d", "e"]));
    expect(machine.appliedIndex).toBe(2);
    await node.close();
  });

  it("drops and logs an invalid batch that a follower forwards, and continues", async () => {
    const warnings: string[] = [];
    const warn = (text: string): void => void warnings.push(text);
    const fixture = await startSingleMember({ logger: { ...silentLogger, warn } });
    const fatal: unknown[] = [];
    fixture.node.onFatal((error) => fatal.push(error));
    fixture.receive({ ...forwardedProposal(), data: [Uint8Array.of(1, 2, 3)] } as Message); // The message is still a proposal.
    fixture.receive(forwardedProposal("after"));
    await vi.waitFor(() => expect(fixture.machine.texts).toEqual(["after"]));
    expect(warnings).toEqual(["a peer forwarded data that is not a batch of proposals"]);
    expect(fatal).toEqual([]);
    await fixture.node.close();
  });

  it("rejects proposals when 64 MiB are pending", async () => {
    const { node } = await startSingleMember();
    const large = new Uint8Array(16 * 1024 * 1024);
    expect(() => {
      for (let i = 0; i < 5; i++) node.propose(large);
    }).toThrow("too many bytes of proposals are waiting");
    await node.close();
  });

  it("limits its log by bytes, even if it has few entries", async () => {
    const { node, machine, storage } = await startSingleMember({
      options: { snapshotBytes: 3_000, catchUpBytes: 2_000 },
    });
    for (let i = 1; i <= 40; i++) {
      node.propose(new Uint8Array(500));
      await vi.waitFor(() => expect(machine.texts).toHaveLength(i), { interval: 1 });
    }
    const keptBytes = (): number =>
      storage.stored.entries.reduce((sum, { data }) => sum + data.length, 0);
    await vi.waitFor(() => expect(keptBytes()).toBeLessThan(5_000), { interval: 1 });
    expect(keptBytes()).toBeGreaterThanOrEqual(1_500);
    expect(storage.stored.snapshot.index).toBeGreaterThan(20);
    await node.close();
  });

  it("compacts entries older than a minute if the snapshot is small", async () => {
    let snapshotBytes = 100_000_000;
    const fixture = await startSingleMember({ snapshotBytes: () => snapshotBytes });
    const { node, machine, storage, clock } = fixture;
    const propose = async (bytes: number): Promise<void> => {
      const next = machine.texts.length + 1;
      node.propose(new Uint8Array(bytes));
      await vi.waitFor(() => expect(machine.texts).toHaveLength(next), { interval: 1 });
    };
    await propose(2_000_000);
    for (let minute = 0; minute < 3; minute++) {
      clock.advance(61_000);
      await propose(1);
    }
    expect(storage.stored.snapshot.index).toBe(0);
    snapshotBytes = 1_000_000;
    clock.advance(61_000);
    await propose(1);
    await vi.waitFor(() => expect(storage.stored.snapshot.index).toBeGreaterThan(1));
    expect(storage.stored.entries.length).toBeGreaterThan(0);
    await node.close();
  });
});

describe("a follower", () => {
  it("forwards the proposals of one event loop turn as one message, even during a disk write", async () => {
    const { node, peers, receive } = await start([1n, 2n, 3n]);
    receive(heartbeat);
    await vi.waitFor(() => expect(node.status().leaderId).toBe(2n));
    for (let i = 0; i < 50; i++) node.propose(bytes(`${i}`));
    const proposed = (): Message[] => peers.sent.filter(({ kind }) => kind === "propose");
    await vi.waitFor(() => expect(proposed()).toHaveLength(1));
    const [message] = proposed();
    const data = message?.kind === "propose" ? message.data : [];
    const all = data.flatMap((one) => [...proposalsOf({ kind: "normal", data: one })]);
    expect(all).toHaveLength(50);
    await node.close();
  });

  it("passes no proposal on to a later term, neither its own nor a forwarded one", async () => {
    const { node, peers, receive } = await start([1n, 2n, 3n]);
    receive(heartbeat);
    await vi.waitFor(() => expect(node.status().leaderId).toBe(2n));
    expect(node.propose(bytes("own"))).toBe(1);
    receive({ ...heartbeat, from: 3n, term: 2 });
    receive(forwardedProposal("late"));
    await vi.waitFor(() => expect(node.status().leaderId).toBe(3n));
    expect(node.propose(bytes("next"))).toBe(2);
    const proposed = (): Message[] => peers.sent.filter(({ kind }) => kind === "propose");
    await vi.waitFor(() => expect(proposed()).toHaveLength(1));
    expect(proposed()).toEqual([{ ...forwardedProposal("next"), from: 1n, to: 3n, term: 2 }]);
    await node.close();
  });

  it("passes on the proposals that nobody would repeat: from and for version 0.3.0", async () => {
    const { node, peers, receive } = await start([1n, 2n, 3n]);
    peers.bindsProposals = (peer) => peer !== 2n;
    receive(heartbeat);
    await vi.waitFor(() => expect(node.status().leaderId).toBe(2n));
    expect(node.propose(bytes("own"))).toBeUndefined();
    receive({ ...heartbeat, from: 3n, term: 2 });
    receive({ ...forwardedProposal("late"), isUnbound: true } as Message);
    node.propose(bytes("next"));
    const proposed = (): Message[] => peers.sent.filter(({ kind }) => kind === "propose");
    await vi.waitFor(() => expect(proposed()).toHaveLength(2));
    const envelope = { from: 1n, to: 3n, term: 2 };
    expect(proposed()).toEqual([
      { ...forwardedProposal("own", "late"), ...envelope, isUnbound: true },
      { ...forwardedProposal("next"), ...envelope },
    ]);
    await node.close();
  });

  it("applies a backlog in several event loop turns", async () => {
    const { node, machine, receive } = await start([1n, 2n, 3n]);
    const data = encodeProposals([new Uint8Array(100_000)]);
    const entries = Array.from({ length: 20 }, (_, i): Entry => {
      return { index: i + 1, term: 1, kind: "normal", data };
    });
    const append = { from: 2n, to: 1n, term: 1, prevIndex: 0, prevTerm: 0, entries, commit: 20 };
    receive({ kind: "append", ...append });
    await vi.waitFor(() => expect(machine.appliedIndex).toBe(20));
    expect(Math.max(...machine.shares)).toBeLessThanOrEqual(262_144);
    expect(machine.shares.length).toBeGreaterThanOrEqual(10);
    await node.close();
  });

  it("acknowledges entries and delays applying them while idle, but applies at once for a client", async () => {
    let isIdle = true;
    const fixture = await start([1n, 2n, 3n], { isIdle: () => isIdle });
    const { node, machine, peers, clock, receive } = fixture;
    const append = async (index: number): Promise<void> => {
      const entry: Entry = { index, term: 1, kind: "normal", data: encodeProposals([bytes("x")]) };
      const before = { prevIndex: index - 1, prevTerm: Math.min(index - 1, 1) };
      receive({ ...heartbeat, ...before, kind: "append", entries: [entry], commit: index });
      const answer = expect.objectContaining({ kind: "append-response", index });
      await vi.waitFor(() => expect(peers.sent).toContainEqual(answer));
      for (let turn = 0; turn < 3; turn++) await new Promise(setImmediate);
    };
    for (const index of [1, 2, 3]) await append(index);
    expect(machine.appliedIndex).toBe(1);
    clock.advance(10);
    await vi.waitFor(() => expect(machine.appliedIndex).toBe(3));
    expect(machine.shares).toHaveLength(2);
    isIdle = false;
    await append(4);
    expect(machine.appliedIndex).toBe(4);
    await node.close();
  });
});

describe("a follower whose state machine has stalled", () => {
  it("accepts no entries while the unwritten data is at its limit", async () => {
    const disk = { isBackedUp: true };
    const state = { stateWriteMs: () => 60_000, isStateBackedUp: () => disk.isBackedUp };
    const { node, clock, receive } = await start([1n, 2n, 3n], { state });
    for (let tick = 0; tick < 50; tick++) {
      receive(heartbeat);
      clock.advance(10);
      await new Promise(setImmediate); // Lets the log finish its write.
    }
    expect(node.diskStalledMs()).toBe(500);
    const entry: Entry = { index: 1, term: 1, kind: "normal", data: new Uint8Array(0) };
    const position = { prevIndex: 0, prevTerm: 0, commit: 0 };
    const append: Message = {
      kind: "append",
      from: 2n,
      to: 1n,
      term: 1,
      ...position,
      entries: [entry],
    };
    receive(append);
    expect(node.status().lastIndex).toBe(0);
    disk.isBackedUp = false;
    receive(append);
    expect(node.status().lastIndex).toBe(1);
    await node.close();
  });
});
