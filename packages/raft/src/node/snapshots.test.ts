/**
 * Tests how a member handles snapshots and related crashes. The tests deliver each message by hand.
 */
import { seededRandom, silentLogger, VirtualClock } from "@sagong/base";
import { describe, expect, it, vi } from "vitest";
import type { RaftLog } from "../core/log.ts";
import type { Message } from "../core/message.ts";
import type { Entry, LogIndex, SnapshotMetadata, Term } from "../core/types.ts";
import type { LogStorage, StoredLog } from "../storage/log-storage.ts";
import { MemoryLogStorage } from "../storage/memory-log-storage.ts";
import { entry } from "../testing/log-storage-suite.ts";
import type {
  IncomingSnapshot,
  OutgoingSnapshot,
  Transport,
  TransportReceiver,
} from "../transport/transport.ts";
import type { RaftNode } from "./raft-node.ts";
import { startRaftNode } from "./start-raft-node.ts";
import {
  SnapshotRefusedError,
  type StateMachine,
  type StateMachineSnapshot,
} from "./state-machine.ts";

const VOTERS = [1n, 2n, 3n];
const confState = { voters: VOTERS };

class RecordingTransport implements Transport {
  readonly sent: Message[] = [];
  readonly snapshots: OutgoingSnapshot[] = [];
  #receiver: TransportReceiver | undefined;

  get receiver(): TransportReceiver {
    if (!this.#receiver) throw new Error("the node has not started");
    return this.#receiver;
  }

  start(receiver: TransportReceiver): void {
    this.#receiver = receiver;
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

  async sendSnapshot(snapshot: OutgoingSnapshot): Promise<void> {
    this.snapshots.push(snapshot);
  }

  async close(): Promise<void> {}
}

/** Refuses overlapping calls, which the contract of `LogStorage` forbids. */
class StrictLogStorage implements LogStorage {
  readonly #log: MemoryLogStorage;
  #busy = false;
  failReset = false;

  constructor(stored: StoredLog) {
    this.#log = new MemoryLogStorage(stored);
  }

  get stored(): StoredLog {
    return this.#log.stored;
  }

  append: LogStorage["append"] = (batch) => this.#rejectOverlap(() => this.#log.append(batch));
  compact: LogStorage["compact"] = (snapshot) =>
    this.#rejectOverlap(() => this.#log.compact(snapshot));
  reset: LogStorage["reset"] = (snapshot) =>
    this.#rejectOverlap(() =>
      this.failReset ? Promise.reject(new Error("EIO")) : this.#log.reset(snapshot),
    );
  close = (): Promise<void> => this.#log.close();

  async #rejectOverlap(action: () => Promise<void>): Promise<void> {
    if (this.#busy) throw new Error("two calls of the log storage overlap");
    this.#busy = true;
    await new Promise<void>((resolve) => setTimeout(resolve, 2));
    await action();
    this.#busy = false;
  }
}

class FakeStateMachine implements StateMachine {
  appliedIndex: LogIndex;
  appliedTerm: Term;
  readonly confState = confState;
  /** Awaited by `flush` and by `openSnapshot`. */
  gate: Promise<void> = Promise.resolve();
  /** Awaited by `installSnapshot`, as if the snapshot came slowly. */
  arrival: Promise<void> = Promise.resolve();
  installError: Error | undefined;
  installs = 0;

  constructor(applied: { readonly index: LogIndex; readonly term: Term }) {
    this.appliedIndex = applied.index;
    this.appliedTerm = applied.term;
  }

  apply(entries: readonly Entry[]): void {
    for (const { index, term } of entries) {
      if (index !== this.appliedIndex + 1) throw new Error(`${index} after ${this.appliedIndex}`);
      this.appliedIndex = index;
      this.appliedTerm = term;
    }
  }

  async flush(): Promise<LogIndex> {
    const index = this.appliedIndex;
    await this.gate;
    return index;
  }

  async openSnapshot(): Promise<StateMachineSnapshot> {
    await this.gate;
    const chunks = (async function* () {
      yield new Uint8Array(1);
    })();
    const close = (): Promise<void> => Promise.resolve();
    return { index: this.appliedIndex, term: this.appliedTerm, confState, chunks, close };
  }

  async installSnapshot(
    metadata: SnapshotMetadata,
    _chunks: AsyncIterable<Uint8Array>,
    onWhole: () => Promise<void>,
  ): Promise<void> {
    await this.arrival;
    if (this.installError) throw this.installError;
    await onWhole().catch((cause: unknown) => {
      throw new SnapshotRefusedError(String(cause));
    });
    this.appliedIndex = metadata.index;
    this.appliedTerm = metadata.term;
    this.installs++;
  }
}

interface Fixture {
  readonly node: RaftNode;
  readonly storage: StrictLogStorage;
  readonly machine: FakeStateMachine;
  readonly transport: RecordingTransport;
  readonly clock: VirtualClock;
  readonly fatal: unknown[];
}

const entries = (from: number, to: number, term: number): Entry[] =>
  Array.from({ length: to - from + 1 }, (_, i) => entry(from + i, term));

async function start(
  stored: Partial<StoredLog>,
  { applied, seed = 1 }: { applied: { index: LogIndex; term: Term }; seed?: number },
): Promise<Fixture> {
  const hardState = { term: 5, vote: undefined, commit: 0 };
  const snapshot = { index: 0, term: 0, confState };
  const storage = new StrictLogStorage({ hardState, snapshot, entries: [], ...stored });
  const machine = new FakeStateMachine(applied);
  const transport = new RecordingTransport();
  const clock = new VirtualClock();
  const node = await startRaftNode(
    {
      nodeId: 1n,
      heartbeatMs: 10,
      electionMs: 100,
      snapshotCount: 10,
      catchUpEntries: 5,
    },
    {
      clock,
      random: seededRandom(seed),
      logger: silentLogger,
      storage,
      transport,
      stateMachine: machine,
      defer: setImmediate,
    },
  );
  const fatal: unknown[] = [];
  node.onFatal((error) => fatal.push(error));
  return { node, storage, machine, transport, clock, fatal };
}

async function* emptyChunks(): AsyncGenerator<Uint8Array> {}

const snapshot = (index: LogIndex, term: Term, from = 2n): IncomingSnapshot => ({
  from,
  to: 1n,
  term: 5,
  metadata: { index, term, confState },
  chunks: emptyChunks(),
});

const append = (
  prev: { readonly index: LogIndex; readonly term: Term },
  more: { readonly entries?: readonly Entry[]; readonly commit?: LogIndex },
): Message => ({
  kind: "append",
  from: 2n,
  to: 1n,
  term: 5,
  prevIndex: prev.index,
  prevTerm: prev.term,
  entries: more.entries ?? [],
  commit: more.commit ?? 0,
});

const answers = ({ transport }: Fixture): number[] =>
  transport.sent.flatMap((message) =>
    message.kind === "append-response" && !message.rejected ? [message.index] : [],
  );

describe("a member that starts after a crash", () => {
  it("adopts a snapshot that its log has not recorded", async () => {
    const { node, storage } = await start(
      { entries: entries(1, 20, 3) },
      { applied: { index: 80, term: 5 } },
    );
    expect(storage.stored).toMatchObject({ snapshot: { index: 80, term: 5 }, entries: [] });
    expect(node.status()).toMatchObject({ commitIndex: 80, lastIndex: 80 });
    await node.close();
  });

  it("drops all entries that conflict with the snapshot, even later ones", async () => {
    const fixture = await start(
      { entries: entries(1, 100, 3) },
      { applied: { index: 80, term: 5 } },
    );
    const { node, storage, transport } = fixture;
    expect(storage.stored).toMatchObject({ snapshot: { index: 80, term: 5 }, entries: [] });
    transport.receiver.receive(append({ index: 80, term: 5 }, { entries: [entry(81, 5)] }));
    await vi.waitFor(() => expect(answers(fixture)).toEqual([81]));
    await node.close();
  });

  it("keeps entries after the applied index if they match the applied state", async () => {
    const { node, storage } = await start(
      { entries: entries(1, 100, 3) },
      { applied: { index: 80, term: 3 } },
    );
    expect(storage.stored.entries).toHaveLength(100);
    expect(node.status()).toMatchObject({ lastIndex: 100 });
    await node.close();
  });
});

describe("a member that receives a snapshot", () => {
  it("keeps acknowledged entries after the snapshot's index", async () => {
    const fixture = await start({ entries: entries(1, 10, 5) }, { applied: { index: 5, term: 5 } });
    const { node, storage, machine, transport } = fixture;
    transport.receiver.receive(append({ index: 10, term: 5 }, { entries: entries(11, 20, 5) }));
    await vi.waitFor(() => expect(answers(fixture)).toEqual([20]));
    await transport.receiver.receiveSnapshot(snapshot(15, 5));
    await vi.waitFor(() => expect(answers(fixture)).toEqual([20, 15]));
    expect(machine.installs).toBe(0);
    expect(storage.stored.entries.at(-1)?.index).toBe(20);
    expect(node.status()).toMatchObject({ commitIndex: 15, appliedIndex: 15, lastIndex: 20 });
    await node.close();
  });

  it("replies with its current index if the snapshot is older than its state", async () => {
    const fixture = await start(
      { entries: entries(1, 10, 5) },
      { applied: { index: 10, term: 5 } },
    );
    await fixture.transport.receiver.receiveSnapshot(snapshot(8, 5));
    await vi.waitFor(() => expect(answers(fixture)).toEqual([10]));
    await fixture.node.close();
  });

  it("rejects a snapshot from an older term (§7, figure 13, 1), and keeps its state", async () => {
    const fixture = await start(
      { entries: entries(1, 3, 5), hardState: { term: 6, vote: undefined, commit: 0 } },
      { applied: { index: 0, term: 0 } },
    );
    const { node, machine, storage, transport } = fixture;
    await expect(transport.receiver.receiveSnapshot(snapshot(9, 5))).rejects.toThrow("old term 5");
    expect(machine.installs).toBe(0);
    expect(storage.stored.entries).toHaveLength(3);
    expect(node.status()).toMatchObject({ term: 6, lastIndex: 3, leaderId: undefined });
    await node.close();
  });

  it("never runs two log operations concurrently", async () => {
    const fixture = await start({}, { applied: { index: 0, term: 0 } });
    const { node, machine, transport, storage, fatal } = fixture;
    let open: () => void = () => {};
    machine.gate = new Promise((resolve) => (open = resolve));
    // These entries trigger a compaction, which then waits for the flush.
    transport.receiver.receive(
      append({ index: 0, term: 0 }, { entries: entries(1, 30, 5), commit: 30 }),
    );
    await vi.waitFor(() => expect(node.status().appliedIndex).toBe(30));
    const installed = transport.receiver.receiveSnapshot(snapshot(80, 5));
    open();
    await installed;
    expect(fatal).toEqual([]);
    transport.receiver.receive(append({ index: 80, term: 5 }, { entries: [entry(81, 5)] }));
    await vi.waitFor(() => expect(answers(fixture)).toEqual([30, 80, 81]));
    expect(fatal).toEqual([]);
    expect(storage.stored).toMatchObject({ snapshot: { index: 80 }, entries: [{ index: 81 }] });
    await node.close();
  });

  it("keeps running after a snapshot is rejected", async () => {
    const { node, machine, transport, fatal } = await start({}, { applied: { index: 0, term: 0 } });
    machine.installError = new SnapshotRefusedError("cut short");
    await expect(transport.receiver.receiveSnapshot(snapshot(80, 5))).rejects.toThrow("cut short");
    expect(fatal).toEqual([]);
    machine.installError = undefined;
    await transport.receiver.receiveSnapshot(snapshot(80, 5));
    expect(node.status().appliedIndex).toBe(80);
    await node.close();
  });

  it("still responds, votes and writes during the snapshot transfer", async () => {
    const fixture = await start({ entries: entries(1, 5, 5) }, { applied: { index: 5, term: 5 } });
    const { node, machine, transport } = fixture;
    let arrive: () => void = () => {};
    machine.arrival = new Promise((resolve) => (arrive = resolve));
    const installed = transport.receiver.receiveSnapshot(snapshot(80, 5));
    transport.receiver.receive(
      append({ index: 5, term: 5 }, { entries: [entry(6, 5)], commit: 6 }),
    );
    await vi.waitFor(() => expect(answers(fixture)).toEqual([6]));
    await vi.waitFor(() => expect(node.status().appliedIndex).toBe(6));
    const log = { lastIndex: 90, lastTerm: 5, commit: 0, commitTerm: 0 };
    const vote = { from: 3n, to: 1n, term: 6, ...log, transfer: true } as const;
    transport.receiver.receive({ ...vote, kind: "vote" });
    await vi.waitFor(() =>
      expect(transport.sent).toContainEqual(
        expect.objectContaining({ kind: "vote-response", to: 3n, granted: true }),
      ),
    );
    arrive();
    await installed;
    expect(node.status()).toMatchObject({ term: 6, appliedIndex: 80, lastIndex: 80 });
    await node.close();
  });

  it("rejects the snapshot if its log has caught up in the meantime", async () => {
    const fixture = await start({ entries: entries(1, 5, 5) }, { applied: { index: 5, term: 5 } });
    const { node, machine, transport, fatal } = fixture;
    let arrive: () => void = () => {};
    machine.arrival = new Promise((resolve) => (arrive = resolve));
    const installed = transport.receiver.receiveSnapshot(snapshot(8, 5));
    const refused = installed.catch(String);
    transport.receiver.receive(
      append({ index: 5, term: 5 }, { entries: entries(6, 9, 5), commit: 9 }),
    );
    await vi.waitFor(() => expect(node.status().appliedIndex).toBe(9));
    arrive();
    expect(await refused).toContain("the log has caught up in the meantime");
    expect(fatal).toEqual([]);
    expect(machine.installs).toBe(0);
    await node.close();
  });

  it("stops if the snapshot was only partly installed", async () => {
    const { node, machine, transport, fatal } = await start({}, { applied: { index: 0, term: 0 } });
    machine.installError = new Error("EIO");
    await expect(transport.receiver.receiveSnapshot(snapshot(80, 5))).rejects.toThrow("EIO");
    expect(fatal).toHaveLength(1);
    await node.close();
  });

  it("stops if its log cannot be reset to the snapshot", async () => {
    const { node, storage, transport, fatal } = await start({}, { applied: { index: 0, term: 0 } });
    storage.failReset = true;
    await expect(transport.receiver.receiveSnapshot(snapshot(80, 5))).rejects.toThrow("EIO");
    expect(fatal).toHaveLength(1);
    await node.close();
  });
});

/** Starts the leader of term 6. Its log is compacted at 10, and its state is at 20. */
async function startLeader(): Promise<Fixture> {
  const log = { entries: entries(11, 20, 4), snapshot: { index: 10, term: 4, confState } };
  const fixture = await start(log, {
    applied: { index: 20, term: 4 },
  });
  const { node, transport, clock } = fixture;
  const sentKinds = (): string[] => transport.sent.map(({ kind }) => kind);
  clock.advance(300);
  await vi.waitFor(() => expect(sentKinds()).toContain("pre-vote"));
  const reply = { from: 2n, to: 1n, term: 6, granted: true } as const;
  transport.receiver.receive({ ...reply, kind: "pre-vote-response" });
  await vi.waitFor(() => expect(sentKinds()).toContain("vote"));
  transport.receiver.receive({ ...reply, kind: "vote-response" });
  await vi.waitFor(() => expect(node.status().role).toBe("leader"));
  return fixture;
}

function appendResponse(from: bigint, index: LogIndex, rejected = false): Message {
  return {
    kind: "append-response",
    from,
    to: 1n,
    term: 6,
    index,
    rejected,
    hintIndex: 0,
    hintTerm: 0,
  };
}

/** Commits entries with member 2 up to `index`, and waits for a compaction on disk. */
async function commitUpTo({ node, transport, storage }: Fixture, index: LogIndex): Promise<void> {
  while (node.status().lastIndex < index) {
    const next = node.status().lastIndex + 1;
    node.propose(new Uint8Array(1));
    await vi.waitFor(() => expect(storage.stored.entries.at(-1)?.index).toBe(next), {
      interval: 1,
    });
    transport.receiver.receive(appendResponse(2n, next));
  }
  await vi.waitFor(() => expect(storage.stored.snapshot.index).toBeGreaterThan(index - 15));
}

describe("a leader that sends a snapshot", () => {
  async function startTransfer() {
    const fixture = await startLeader();
    const { node, transport } = fixture;
    const end = await new Promise<(error?: Error) => void>((began) => {
      transport.sendSnapshot = () =>
        new Promise((resolve, reject) => began((error) => (error ? reject(error) : resolve())));
      transport.receiver.receive(appendResponse(3n, 20, true));
    });
    transport.receiver.receive(appendResponse(2n, 21));
    await commitUpTo(fixture, 40);
    const { log } = node.inspect();
    expect(log.snapshot.index).toBe(20);
    return { ...fixture, log, end };
  }

  it("keeps the later entries in memory until the follower has caught up", async () => {
    const fixture = await startTransfer();
    const { node, transport, log, end } = fixture;
    end();
    await commitUpTo(fixture, 60);
    expect(log.snapshot.index).toBe(20);
    transport.receiver.receive(appendResponse(3n, 30));
    await commitUpTo(fixture, 80);
    expect(log.snapshot.index).toBe(30);
    transport.receiver.receive(appendResponse(3n, 80));
    await commitUpTo(fixture, 100);
    expect(log.snapshot.index).toBeGreaterThan(80);
    await node.close();
  });

  it("drops the later entries if the transfer fails", async () => {
    const { node, log, end } = await startTransfer();
    end(new Error("cut"));
    await vi.waitFor(() => expect(log.snapshot.index).toBeGreaterThan(20));
    await node.close();
  });

  it.each([
    { count: 200_000, bytes: 0 },
    { count: 256, bytes: 1024 * 1024 },
  ])("drops the later entries if they exceed the limit: %j", async ({ count, bytes }) => {
    const { node, transport, log, end } = await startTransfer();
    // Proposals would take too long. These entries share their data.
    const data = new Uint8Array(bytes);
    const last = entry(40, 6);
    (log as RaftLog).append(
      Array.from({ length: count }, (_, i) => ({ ...last, index: 41 + i, data })),
    );
    (log as RaftLog).stableTo(40 + count, 6);
    transport.receiver.receive(appendResponse(2n, 40));
    await vi.waitFor(() => expect(log.snapshot.index).toBeGreaterThan(20));
    end();
    await node.close();
  });

  it("does not take the end of an earlier term's transfer for that of the current one", async () => {
    const { node, transport, end } = await startTransfer();
    const receive = (message) => transport.receiver.receive({ to: 1n, from: 2n, ...message });
    receive({ kind: "timeout-now", term: 7 });
    receive({ kind: "vote-response", term: 8, granted: true });
    transport.sendSnapshot = () => new Promise((resolve) => (endSecond = resolve));
    let endSecond;
    receive({ ...appendResponse(3n, 40, true), term: 8 });
    await vi.waitFor(() => expect(endSecond).toBeDefined());
    end();
    await new Promise((resolve) => setImmediate(resolve));
    expect(node.inspect().replication.progress.get(3n).state).toBe("snapshot");
    endSecond();
    await node.close();
  });

  it("labels the snapshot with its term as leader, even after it has stepped down", async () => {
    const { node, machine, transport } = await startLeader();
    let open: () => void = () => {};
    machine.gate = new Promise((resolve) => (open = resolve));
    transport.receiver.receive(appendResponse(3n, 20, true));
    await new Promise((resolve) => setImmediate(resolve));
    const heartbeat = {
      kind: "heartbeat",
      from: 2n,
      to: 1n,
      term: 7,
      commit: 0,
      round: 0,
    } as const;
    transport.receiver.receive(heartbeat);
    expect(node.status()).toMatchObject({ term: 7, role: "follower" });
    open();
    await vi.waitFor(() => expect(transport.snapshots).toHaveLength(1));
    expect(transport.snapshots[0]).toMatchObject({ to: 3n, term: 6, metadata: { index: 20 } });
    await node.close();
  });
});

describe("forwarded reads", () => {
  it("use different IDs after each restart, so a late reply matches no new request", async () => {
    const contexts: number[] = [];
    for (const seed of [1, 2]) {
      const { node, transport } = await start({}, { applied: { index: 0, term: 0 }, seed });
      transport.receiver.receive(append({ index: 0, term: 0 }, {}));
      await vi.waitFor(() => expect(transport.sent).toHaveLength(1));
      const refused = node.readIndex().then(String, String);
      await vi.waitFor(() => {
        expect(transport.sent.some(({ kind }) => kind === "read-index")).toBe(true);
      });
      for (const message of transport.sent) {
        if (message.kind === "read-index") contexts.push(message.context);
      }
      await node.close();
      expect(await refused).toContain("this member is closed");
    }
    expect(new Set(contexts).size).toBe(2);
  });
});

describe("requests for votes", () => {
  it("name another process after each restart, so a late vote counts for no new campaign", async () => {
    const runIds: (number | undefined)[] = [];
    for (const seed of [1, 2]) {
      const { node, transport } = await start({}, { applied: { index: 0, term: 0 }, seed });
      transport.receiver.receive({ kind: "timeout-now", from: 2n, to: 1n, term: 5 });
      await vi.waitFor(() => expect(transport.sent).toHaveLength(2));
      const [request] = transport.sent;
      if (request?.kind === "vote") runIds.push(request.runId);
      await node.close();
    }
    expect(runIds).toEqual([expect.any(Number), expect.any(Number)]);
    expect(new Set(runIds).size).toBe(2);
  });
});
