import type { DiskReads } from "./disk-reads.ts";

/** Reads ahead for work that a background loop drives in synchronous steps. */
export class ReadGate {
  readonly #reads: DiskReads;
  #state: "idle" | "waiting" | "open" = "idle";

  constructor(reads: DiskReads) {
    this.#reads = reads;
  }

  get isWaiting(): boolean {
    return this.#state === "waiting";
  }

  /** Returns true if the next step may run now. Otherwise, try again after `onGateOpened`. */
  tryPass(lookUp: () => void): boolean {
    if (this.#state === "waiting") return false;
    const fetched = this.#state === "open" ? undefined : this.#reads.readAhead(lookUp);
    this.#state = fetched ? "waiting" : "idle";
    void fetched?.then(() => {
      this.#state = "open";
      this.#reads.onGateOpened();
    });
    return !fetched;
  }
}
