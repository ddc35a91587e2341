/**
 * The members of a scenario and the network between them, driven by steps in plain text. Each step
 * returns lines that describe what changed and what was sent. The steps:
 *
 *   voters 1 2 3 4 5           sets the group, before any `member` step. Default: three voters.
 *                              Use an empty list for a member that is yet to be added
 *   settings electionTicks=20  overrides defaults, before any `member` step
 *   member 1: log=1,1,2 term=3 vote=2 commit=1 compacted=5@1
 *                              adds a member with this state on its disk. All fields are optional.
 *                              Other voters are silent: messages to them are only printed
 *   2→1 append t4 prev=1@1 …   delivers a message from any sender. A snapshot arrives complete
 *   tick 1 10                  advances the member's time by ten ticks
 *   wait 1                     advances the member's time until it campaigns
 *   campaign 1                 starts an election
 *   lead 1                     starts an election, and wins it with the silent voters
 *   propose 1 x y              proposes one entry per word
 *   change 1 add-voter 4       makes a leader propose add-voter, add-learner, promote or remove
 *   far 2                      makes a follower ask for early commits with its proposals
 *   read 1 7                   asks for a read index under this number
 *   write 1                    writes the pending data, and sends the messages that waited for it
 *   begin-write 1, end-write 1 like `write`, but other steps can come in between
 *   stall 1 log 10, stall 1 state 50
 *                              sets how many ticks the current write has taken. Each further tick
 *                              adds one, and 0 ends the stall
 *   deliver, deliver 1→2       delivers the messages that are in flight now
 *   lose, lose 1→2             drops the messages that are in flight now
 *   settle, settle quietly     writes and delivers until nothing is left. `quietly` prints only
 *                              the final state
 *   cut 1 | 2 3, heal          partitions the network, or ends the partition
 *   crash 1, start 1           stops or starts a member. A crash loses all that is not on disk
 *   rejoin 1                   starts a crashed member with an empty disk, after asking all others
 *   transfer 1 3               transfers leadership from 1 to 3
 *   unreachable 1 2            tells 1 that its connection to 2 broke
 *   compact 1 3                reports that the state machine's snapshot at index 3 is on disk
 *   snapshot-sent 1 2, snapshot-failed 1 2
 *                              reports the outcome of the snapshot that 1 sent to 2
 *   show 1                     prints the member's whole state
 */
import { describeEntry, describeMessage } from "../../src/core/describe.ts";
import { type MemberChange, readChange } from "../../src/core/configuration-change.ts";
import type { Message } from "../../src/core/message.ts";
import type { RaftConfig } from "../../src/core/raft-config.ts";
import { furthestLogPoint } from "../../src/core/rejoin-after-disk-loss.ts";
import type { Entry, NodeId } from "../../src/core/types.ts";
import { isMessageText, parseMessage } from "./message-text.ts";
import { ScenarioMember, type StoredState } from "./scenario-member.ts";

/** The state of a member that is printed when it changes. */
interface MemberView {
  readonly role: string;
  readonly log: string;
  readonly commit: number;
}

/** A group that has not settled after this many rounds never will. */
const ROUNDS_MAX = 200;

export class ScenarioGroup {
  readonly #members = new Map<NodeId, ScenarioMember>();
  readonly #shown = new Map<NodeId, MemberView>();
  #voters: readonly NodeId[] = [1n, 2n, 3n];
  #settings: Partial<RaftConfig> = {};
  #underWay: Message[] = [];
  #sides: readonly (readonly NodeId[])[] = [];
  #lines: string[] = [];
  #isQuiet = false;

  /** Runs one step and returns the lines that describe the changes. Throws if the step cannot be parsed. */
  run(step: string): readonly string[] {
    this.#lines = [];
    if (isMessageText(step)) this.#deliverMessage(parseMessage(step, this.#voters));
    else this.#runCommand(step);
    return this.#lines;
  }

  #runCommand(step: string): void {
    const [, verb = "", rest = ""] = /^(\S+)\s*(.*)$/.exec(step) ?? [];
    const words = rest.split(/\s+/).filter((word) => word !== "");
    switch (verb) {
      case "voters":
        this.#voters = words.map(BigInt);
        return;
      case "settings":
        this.#settings = Object.fromEntries(
          words.map((word) => [word.split("=")[0], Number(word.split("=")[1])]),
        );
        return;
      case "member":
        return this.#add(rest);
      case "deliver":
      case "lose":
        return this.#take(words[0], verb);
      case "settle":
        return this.#settle({ isQuiet: words[0] === "quietly" });
      case "cut":
        this.#sides = rest.split("|").map((side) => side.trim().split(/\s+/).map(BigInt));
        return;
      case "heal":
        this.#sides = [];
        return;
      default:
        return this.#runMemberStep(verb, words);
    }
  }

  /** Runs a step whose first argument is a member. */
  #runMemberStep(verb: string, [id = "0", ...words]: readonly string[]): void {
    const nodeId = BigInt(id);
    const member = this.#member(nodeId);
    const { raft } = member.node;
    const peer = BigInt(/^\d+$/.test(words[0] ?? "") ? (words[0] ?? "0") : "0");
    const actions: Readonly<Record<string, () => void>> = {
      tick: () => this.#tick(nodeId, { member, times: Number(words[0] ?? 1) }),
      wait: () => this.#wait(nodeId, member),
      campaign: () => raft.campaign(),
      lead: () => this.#lead(member),
      propose: () => member.node.propose(words.map((word) => new TextEncoder().encode(word))),
      change: () => {
        const [kind, id] = words as [MemberChange["kind"], string]; // proposeChange refuses others.
        member.node.proposeChange({ kind, id: BigInt(id) }, new Uint8Array(0));
      },
      far: () => void (raft.earlyCommits.isWanted = true),
      read: () => member.node.readIndex(Number(words[0])),
      write: () => this.#write(nodeId, member),
      "begin-write": () => this.#beginWrite(nodeId, member),
      "end-write": () => this.#send(member.endWrite()),
      stall: () =>
        member.setWriteDuration(words[0] === "log" ? "logTicks" : "stateTicks", Number(words[1])),
      crash: () => member.crash(),
      start: () => member.start(),
      rejoin: () => {
        const others = [...this.#members.values()].filter((other) => other !== member);
        member.rejoin(furthestLogPoint(others.map(({ node }) => node.raft.handleRejoin(nodeId))));
      },
      transfer: () => raft.transferLeadership(peer),
      unreachable: () => raft.reportUnreachable(peer),
      compact: () => member.compact(Number(words[0])),
      "snapshot-sent": () => raft.replication.reportSnapshot(peer, true),
      "snapshot-failed": () => raft.replication.reportSnapshot(peer, false),
      show: () => this.#printStatus(nodeId, member),
    };
    const action = actions[verb];
    if (action === undefined) throw new Error(`Cannot do "${verb}": it is no step of scenarios`);
    this.#runGuarded(nodeId, action);
  }

  // ── Members ──────────────────────────────────────────────────────────────────────────────────

  #add(text: string): void {
    const [ids = "", details = ""] = text.split(":");
    for (const id of ids.trim().split(/\s+/).map(BigInt)) {
      const config = { ...this.#settings, nodeId: id, voters: this.#voters };
      const member = new ScenarioMember(config, parseStoredState(details));
      this.#members.set(id, member);
      this.#shown.set(id, viewOf(member));
    }
  }

  #member(id: NodeId): ScenarioMember {
    const member = this.#members.get(id);
    if (member === undefined) throw new Error(`there is no member ${id} in this scenario`);
    return member;
  }

  /** Makes the member win an election with the votes of the silent voters. */
  #lead(member: ScenarioMember): void {
    const { node, config } = member;
    const silent = config.voters.filter((voter) => !this.#members.has(voter));
    this.#isQuiet = true;
    node.raft.campaign();
    for (const kind of ["pre-vote-response", "vote-response"] as const) {
      this.#write(config.nodeId, member);
      const term = node.status.term + (kind === "pre-vote-response" ? 1 : 0);
      for (const from of silent.slice(0, Math.floor(config.voters.length / 2))) {
        node.step({ kind, from, to: config.nodeId, term, granted: true });
      }
    }
    this.#isQuiet = false;
  }

  /** Ticks the member. Repeated lines are shown once, with a count. */
  #tick(id: NodeId, { member, times }: { member: ScenarioMember; times: number }): void {
    for (let i = 0; i < times; i++) {
      member.tick();
      this.#processOutput(id);
    }
    const counts = new Map<string, number>();
    for (const line of this.#lines) counts.set(line, (counts.get(line) ?? 0) + 1);
    this.#lines = [...counts].map(([line, n]) => (n === 1 ? line : `${line} ×${n}`));
  }

  #wait(id: NodeId, { node }: ScenarioMember): void {
    const ticksMax = 100;
    for (let ticks = 1; ticks <= ticksMax; ticks++) {
      node.tick();
      if (node.raft.outbox.length === 0) continue;
      return this.#print(`${id} waits ${ticks} ticks`);
    }
    throw new Error(`member ${id} does not campaign within ${ticksMax} ticks`);
  }

  #beginWrite(id: NodeId, member: ScenarioMember): void {
    const ready = member.beginWrite();
    const { hardState, mustSync, entries } = ready;
    this.#send(ready.messages);
    this.#printApplied(id, ready.committed);
    if (!mustSync) return;
    const state =
      hardState === undefined ? [] : [`t${hardState.term} vote=${hardState.vote ?? "none"}`];
    this.#print(`${id} writes ${[...state, ...entries.map(describeEntry)].join(" ")}`);
  }

  #write(id: NodeId, member: ScenarioMember): void {
    this.#beginWrite(id, member);
    this.#send(member.endWrite());
  }

  #printStatus(id: NodeId, member: ScenarioMember): void {
    const { committed, applied } = member.node.status;
    this.#print(`${id} ${member.role} commit=${committed} applied=${applied}`);
    this.#print(`${id} log ${member.log}`);
    this.#print(`${id} disk ${member.onDisk}`);
    for (const [peer, progress] of member.node.raft.replication.progress) {
      this.#print(
        `${id} of ${peer}: ${progress.state} match=${progress.match} next=${progress.next}`,
      );
    }
  }

  /**
   * Runs an action and prints a refusal as a line. After a broken invariant, the member does
   * nothing more.
   */
  #runGuarded(id: NodeId, action: () => void): void {
    const member = this.#members.get(id);
    try {
      action();
    } catch (error) {
      if (!(error instanceof Error)) throw error;
      if (error.name === "AssertionError") member?.crash();
      else if (!error.name.endsWith("RefusedError")) throw error;
      this.#print(`${id} ${member?.isDown === true ? "stops" : "refuses"}: ${error.message}`);
    }
    this.#processOutput(id);
  }

  /**
   * Prints the changes, sends the messages that may leave now, and applies the committed entries.
   */
  #processOutput(id: NodeId): void {
    const member = this.#members.get(id);
    if (member === undefined) return;
    if (member.isDown) return void this.#shown.delete(id);
    if (!this.#isQuiet) this.#printChanges(id, member);
    this.#send(member.node.takeMessages());
    for (const { context, index } of member.takeReads()) {
      this.#print(`${id} read ${context} ${index === undefined ? "is refused" : `at ${index}`}`);
    }
    this.#printApplied(id, member.node.takeCommitted());
  }

  #printChanges(id: NodeId, member: ScenarioMember): void {
    const before = this.#shown.get(id);
    const now = viewOf(member);
    this.#shown.set(id, now);
    const changes = [
      now.role === before?.role ? "" : now.role,
      now.log === before?.log ? "" : `log ${now.log}`,
      now.commit === before?.commit ? "" : `commit ${now.commit}`,
    ].filter((change) => change !== "");
    if (changes.length > 0) this.#print(`${id} ${changes.join(", ")}`);
  }

  /** Prints the applied entries. An entry without data is a new leader's no-op (§8). */
  #printApplied(id: NodeId, entries: readonly Entry[]): void {
    if (entries.length === 0) return;
    const texts = entries.map((entry) => describeEntry(entry) + contentOf(entry));
    this.#print(`${id} applies ${texts.join(" ")}`);
  }

  // ── Network ──────────────────────────────────────────────────────────────────────────────────

  #send(messages: readonly Message[]): void {
    for (const message of messages) {
      const isLost = this.#isCut(message);
      this.#print(`${describeMessage(message)}${isLost ? " ✗" : ""}`);
      if (!isLost && this.#members.has(message.to)) this.#underWay.push(message);
    }
  }

  #isCut({ from, to }: Message): boolean {
    const sideOf = (id: NodeId): number => this.#sides.findIndex((side) => side.includes(id));
    return sideOf(from) !== sideOf(to);
  }

  #take(link: string | undefined, verb: "deliver" | "lose"): void {
    const isTaken = ({ from, to }: Message): boolean =>
      link === undefined || link === `${from}→${to}`;
    const taken = this.#underWay.filter(isTaken);
    this.#underWay = this.#underWay.filter((message) => !isTaken(message));
    if (verb === "deliver") for (const message of taken) this.#deliverMessage(message);
  }

  #deliverMessage(message: Message): void {
    const { from, to } = message;
    const member = this.#member(to);
    if (member.isDown) return;
    this.#runGuarded(to, () => {
      if (message.kind !== "snapshot") return member.node.step(message);
      const { index, term } = message.metadata;
      member.node.step(message);
      const result = member.receiveSnapshot(message.metadata, from);
      const words = {
        old: "is behind what it has",
        known: "holds what it has",
        installed: "is installed",
      };
      this.#print(`${to} snapshot ${index}@${term} ${words[result]}`);
    });
    if (message.kind === "snapshot" && this.#members.get(from)?.isDown === false) {
      this.#runGuarded(from, () =>
        this.#member(from).node.raft.replication.reportSnapshot(to, true),
      );
    }
  }

  #settle({ isQuiet }: { readonly isQuiet: boolean }): void {
    this.#isQuiet = isQuiet;
    for (let round = 0; ; round++) {
      if (round === ROUNDS_MAX) throw new Error(`not at rest after ${ROUNDS_MAX} rounds`);
      const busy = [...this.#members].filter(
        ([, member]) => !member.isDown && !member.isWriting && member.node.hasReady,
      );
      for (const [id, member] of busy) this.#runGuarded(id, () => this.#write(id, member));
      if (busy.length === 0 && this.#underWay.length === 0) break;
      this.#take(undefined, "deliver");
    }
    this.#isQuiet = false;
    for (const [id, member] of this.#members) if (!member.isDown) this.#printChanges(id, member);
  }

  #print(line: string): void {
    if (!this.#isQuiet) this.#lines.push(line);
  }
}

function contentOf(entry: Entry): string {
  if (entry.kind === "normal") return entry.data.length > 0 ? "" : "=none";
  const { voters, learners = [] } = readChange(entry).confState;
  return `=voters:${voters.join(",")}${learners.length > 0 ? ` learners:${learners.join(",")}` : ""}`;
}

function viewOf(member: ScenarioMember): MemberView {
  return { role: member.role, log: member.log, commit: member.node.status.committed };
}

function parseStoredState(text: string): StoredState {
  const [pairs, state]: [string[], { -readonly [K in keyof StoredState]: StoredState[K] }] = [
    text.split(/\s+/).filter((word) => word !== ""),
    {},
  ];
  for (const pair of pairs) {
    const [name, value = ""] = pair.split("=");
    if (name === "log") state.terms = value.split(",").map(Number);
    else if (name === "vote") state.vote = BigInt(value);
    else if (name === "term" || name === "commit") state[name] = Number(value);
    else if (name === "compacted") {
      const [index = 0, term = 0] = value.split("@").map(Number);
      state.compacted = { index, term };
    } else throw new Error(`Cannot read "${pair}" of a member`);
  }
  return state;
}
