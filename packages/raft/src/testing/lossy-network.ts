/** The network of a simulated group: it drops, repeats, reorders and delays messages, and connections break. */
import { type Random, randomBelow } from "@sagong/base";
import type { Message } from "../core/message.ts";
import type { NodeId } from "../core/types.ts";

/** Maximum number of messages in transit. The oldest are lost first. */
const CAPACITY = 1000;

export class LossyNetwork {
  readonly #random: Random;
  readonly #messages: Message[] = [];
  readonly #withheld = new Map<NodeId, Message[]>();
  readonly #cut = new Set<string>();
  #side: readonly NodeId[] = [];

  constructor(random: Random) {
    this.#random = random;
  }

  /** Number of messages in transit. */
  get size(): number {
    return this.#messages.length;
  }

  send(message: Message): void {
    const isBulk = message.kind === "append" || message.kind === "commit";
    ((isBulk && this.#withheld.get(message.from)) || this.#messages).push(message);
  }

  /** Returns a message that arrives now. Undefined if there is none, or if it is lost. */
  take({ faultless }: { readonly faultless: boolean }): Message | undefined {
    if (this.size === 0) return undefined;
    const at = faultless ? 0 : randomBelow(this.#random, this.size);
    const message = this.#messages[at] as Message; // The index is in range.
    const dice = faultless ? 100 : randomBelow(this.#random, 100);
    // If the roll is below 5, the message stays in the network and is delivered again.
    if (dice >= 5) this.#messages.splice(at, 1);
    if (!faultless && dice >= 90) return undefined; // The message is lost.
    return this.#cut.has(`${message.from}-${message.to}`) ? undefined : message;
  }

  /** Delays the member's next appends and commit notices until `release`, like a stuck connection. */
  withhold(id: NodeId): void {
    this.#withheld.getOrInsert(id, []);
  }

  release(id: NodeId): void {
    this.#messages.push(...(this.#withheld.get(id) ?? []));
    this.#withheld.delete(id);
  }

  isSplitOff(id: NodeId): boolean {
    return this.#side.includes(id);
  }

  /** Cuts all connections between `side` and the other members. */
  split(side: readonly NodeId[], all: readonly NodeId[]): void {
    this.#side = side;
    for (const other of all.filter((id) => !side.includes(id))) {
      for (const id of side) this.#cut.add(`${id}-${other}`).add(`${other}-${id}`);
    }
  }

  dropOldest(): void {
    if (this.size > CAPACITY) this.#messages.splice(0, this.size - CAPACITY);
  }

  /** Breaks or repairs one direction of a connection. Occasionally repairs all connections. */
  toggleLink(from: NodeId, to: NodeId): void {
    const key = `${from}-${to}`;
    if (!this.#cut.delete(key)) this.#cut.add(key);
    if (randomBelow(this.#random, 3) === 0) this.heal();
  }

  heal(): void {
    this.#cut.clear();
    this.#side = [];
  }
}
