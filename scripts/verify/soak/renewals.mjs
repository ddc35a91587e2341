// @ts-check
/** Lets a cluster age, and checks that it renews each certificate and token. */
import assert from "node:assert/strict";
import { waitUntil } from "./cluster.mjs";
import { readCredentials } from "./read-credentials.mjs";

const DAY_MS = 86_400_000;
/** Certificates are renewed at least 30 days before they expire. */
const OVERDUE_DAYS = 29;
/** A leap ends this long before the next expiry, at the latest. */
const MARGIN_DAYS = 5;

export class Renewals {
  /** @type {Map<string, import("./read-credentials.mjs").Credential & { renewals: number }>} */
  #known = new Map();
  #cluster;

  /** @param {import("./cluster.mjs").Cluster} cluster */
  constructor(cluster) {
    this.#cluster = cluster;
  }

  get figures() {
    const credentials = [...this.#known.values()].map(({ name, renewals }) => ({ name, renewals }));
    return { days: this.#cluster.clock.days, credentials };
  }

  /** Moves the clock. Only the short-lived credentials of pods expire. @param {number} daysMax */
  async leap(daysMax) {
    const ends = [...this.#known.values()].filter(isLongLived).map(({ endMs }) => endMs);
    const daysLeft = Math.floor((Math.min(...ends) - Date.now()) / DAY_MS);
    await this.#cluster.clock.leap(Math.min(daysMax, daysLeft - MARGIN_DAYS));
  }

  /** Waits until no credential is expired or overdue. */
  async check() {
    const found = await waitUntil(`renewals on day ${this.#cluster.clock.days}`, async () => {
      const all = await readCredentials(this.#cluster);
      const late = all.filter(
        (one) => one.endMs - Date.now() < (isLongLived(one) ? OVERDUE_DAYS * DAY_MS : 0),
      );
      assert(late.length === 0, `not renewed: ${late.map(({ name }) => name).join("; ")}`);
      return all;
    });
    for (const one of found) {
      const { endMs = one.endMs, renewals = 0 } = this.#known.get(one.name) ?? {};
      this.#known.set(one.name, { ...one, renewals: renewals + Number(one.endMs > endMs) });
    }
  }
}

/** @param {import("./read-credentials.mjs").Credential} credential */
function isLongLived({ startMs, endMs }) {
  return endMs - startMs > OVERDUE_DAYS * DAY_MS;
}
