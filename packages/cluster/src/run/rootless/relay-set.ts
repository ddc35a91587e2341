/** The relays of one direction. Those that cannot listen are tried again at each update. */
import { errorText, hasCode } from "@sagong/base";
import { substitutePort } from "../../layout/privileged-ports.js";
import type { WantedRelay } from "./plan-relays.js";
import { openRelay, type Relay, type RelaySides } from "./relay.js";

export class RelaySet {
  readonly #sides: RelaySides;
  readonly #say: (sentence: string) => void;
  readonly #open = new Map<string, Relay>();
  /** Relays whose failure was reported. */
  readonly #failed = new Set<string>();

  constructor(sides: RelaySides, say: (sentence: string) => void) {
    this.#sides = sides;
    this.#say = say;
  }

  /** The ports on which the relays listen. */
  ports(): readonly number[] {
    return [...this.#open.values()].map(({ port }) => port);
  }

  /** Opens and closes relays. Calls must not overlap. */
  async update(all: readonly WantedRelay[]): Promise<void> {
    const wanted = new Map(all.map((relay) => [keyOf(relay), relay]));
    for (const key of [...this.#open.keys(), ...this.#failed]) {
      if (wanted.has(key)) continue;
      this.#open.get(key)?.close();
      this.#open.delete(key);
      this.#failed.delete(key);
    }
    for (const [key, relay] of wanted) {
      if (this.#open.has(key)) continue;
      try {
        this.#open.set(key, await this.#listen(relay));
      } catch (error) {
        const why = hasCode(error, "EADDRINUSE") ? "another program uses it" : errorText(error);
        if (!this.#failed.has(key)) this.#tell(relay, `does not answer on this machine: ${why}`);
        this.#failed.add(key);
      }
    }
  }

  async #listen(wanted: WantedRelay): Promise<Relay> {
    const at = (port: number): Promise<Relay> =>
      openRelay({ ...wanted, from: { ...wanted.from, port } }, this.#sides);
    try {
      return await at(wanted.from.port);
    } catch (error) {
      if (!hasCode(error, "EACCES")) throw error;
      const relay = await at(substitutePort(wanted.from.port)).catch(() => at(0));
      this.#tell(wanted, `needs root; it answers at port ${relay.port} instead`);
      return relay;
    }
  }

  #tell({ owner, from }: WantedRelay, what: string): void {
    if (owner !== undefined) this.#say(`${owner}: port ${from.port} ${what}`);
  }
}

function keyOf({ protocol, from, to }: WantedRelay): string {
  return `${protocol} ${from.host} ${from.port} ${to.host}`;
}
