/** All relays in one direction. A relay that cannot listen is retried at each update. */
import { type Clock, errorText, hasCode, type Logger } from "@sagong/base";
import { substitutePort } from "../../layout/privileged-ports.ts";
import type { DesiredRelay } from "./plan-relays.ts";
import { openRelay, type Relay, type RelaySides } from "./relay.ts";

export interface RelaySetDependencies {
  readonly clock: Clock;
  readonly logger: Logger;
  /** Tells the user about ports that do not answer. */
  readonly say: (sentence: string) => void;
}

const REPEAT_MS = 60_000;

export class RelaySet {
  readonly #sides: RelaySides;
  readonly #dependencies: RelaySetDependencies;
  readonly #open = new Map<string, Relay>();
  /** Relays whose failure was reported. */
  readonly #failed = new Set<string>();
  /** The last logged failure of each relay. */
  readonly #logged = new Map<string, { readonly text: string; readonly atMs: number }>();

  constructor(sides: RelaySides, dependencies: RelaySetDependencies) {
    this.#sides = sides;
    this.#dependencies = dependencies;
  }

  /** The ports on which the relays listen. */
  ports(): readonly number[] {
    return [...this.#open.values()].map(({ port }) => port);
  }

  /** Opens and closes relays. Calls must not overlap. */
  async update(all: readonly DesiredRelay[]): Promise<void> {
    const wanted = new Map(all.map((relay) => [keyOf(relay), relay]));
    for (const key of [...this.#open.keys(), ...this.#failed]) {
      if (wanted.has(key)) continue;
      this.#open.get(key)?.close();
      this.#open.delete(key);
      this.#failed.delete(key);
      this.#logged.delete(key);
    }
    for (const [key, relay] of wanted) {
      if (this.#open.has(key)) continue;
      try {
        this.#open.set(key, await this.#listen(relay));
      } catch (error) {
        const why = hasCode(error, "EADDRINUSE") ? "another program uses it" : errorText(error);
        if (!this.#failed.has(key)) this.#report(relay, `does not answer on this machine: ${why}`);
        this.#failed.add(key);
      }
    }
  }

  async #listen(wanted: DesiredRelay): Promise<Relay> {
    const onFailure = (error: unknown): void => this.#logFailure(wanted, error);
    const at = (port: number): Promise<Relay> =>
      openRelay({ ...wanted, from: { ...wanted.from, port } }, this.#sides, onFailure);
    try {
      return await at(wanted.from.port);
    } catch (error) {
      if (!hasCode(error, "EACCES")) throw error;
      const relay = await at(substitutePort(wanted.from.port)).catch(() => at(0));
      this.#report(wanted, `needs root; it answers at port ${relay.port} instead`);
      return relay;
    }
  }

  /** Logs a relay's repeated error only once per interval, because clients retry quickly. */
  #logFailure(relay: DesiredRelay, error: unknown): void {
    const { clock, logger } = this.#dependencies;
    const [key, text, nowMs] = [keyOf(relay), errorText(error), clock.monotonicMs()];
    const last = this.#logged.get(key);
    if (last?.text === text && nowMs - last.atMs < REPEAT_MS) return;
    this.#logged.set(key, { text, atMs: nowMs });
    const { protocol, from, to } = relay;
    const fields = { protocol, port: from.port, to: `${to.host}:${to.port}`, error: text };
    logger.warn("a client could not be forwarded", fields);
  }

  #report({ owner, from }: DesiredRelay, what: string): void {
    if (owner !== undefined) this.#dependencies.say(`${owner}: port ${from.port} ${what}`);
  }
}

function keyOf({ protocol, from, to }: DesiredRelay): string {
  return `${protocol} ${from.host} ${from.port} ${to.host}`;
}
