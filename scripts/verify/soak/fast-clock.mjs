// @ts-check
/**
 * A wall clock that leaps, by libfaketime. OpenSSL sees it, too. Timers keep their real speed, because
 * no machine could send a year's heartbeats in minutes. The real machine's clock never changes.
 */
import { mkdirSync, renameSync, writeFileSync } from "node:fs";
import { machine } from "node:os";
import { setTimeout as delay } from "node:timers/promises";

export const LIBFAKETIME = `/usr/lib/${machine()}-linux-gnu/faketime/libfaketimeMT.so.1`;
/** libfaketime reads its file again after more than one whole second. */
const SPREAD_MS = 2_100;

export class FastClock {
  days = 0;

  /** @param {string} site */
  constructor(site) {
    this.folder = `${site}/clock`;
    /** Command prefix that runs a program on this clock. */
    this.prefix = [
      "env",
      `LD_PRELOAD=${LIBFAKETIME}`,
      `FAKETIME_TIMESTAMP_FILE=${this.folder}/offset`,
      "FAKETIME_CACHE_DURATION=1",
      "FAKETIME_DONT_FAKE_MONOTONIC=1",
      "FAKETIME_FORCE_MONOTONIC_FIX=0",
      "NO_FAKE_STAT=1",
    ];
    mkdirSync(this.folder, { recursive: true });
    this.#write();
  }

  /** Resolves when all processes see the new date. @param {number} days */
  async leap(days) {
    this.days += days;
    this.#write();
    await delay(SPREAD_MS);
  }

  #write() {
    writeFileSync(`${this.folder}/next`, `+${this.days}d\n`);
    renameSync(`${this.folder}/next`, `${this.folder}/offset`);
  }
}
