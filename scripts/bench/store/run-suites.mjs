// @ts-check
/**
 * Runs the loads. Each suite has its own clusters. Within one load the products take turns, round
 * by round. This class owns the clusters and the generator's process, and stops them at the end.
 */
import { Cluster, freePorts } from "../shared/clusters.mjs";
import { LoadGeneratorProcess } from "./generator.mjs";
import { SUITE_FLAGS } from "./loads/load.mjs";

/**
 * @typedef {object} Result one run
 * @property {import("../shared/clusters.mjs").Kind} kind
 * @property {number} members
 * @property {string} load
 * @property {number} round
 * @property {import("./loads/load.mjs").Measurement} figures
 */

/** @typedef {import("./loads/load.mjs").Load} Load */
/** @typedef {import("./loads/load.mjs").Context} Context */

/** Maximum attempts per run. A run is repeated if the leader changed during it. */
const ATTEMPTS = 3;

export class Bench {
  /** @type {Result[]} */
  results = [];
  /** Failed measurements with their reason. @type {string[]} */
  failures = [];
  #flags;
  #kinds;
  #folder;
  /** @type {Cluster[]} */
  #clusters = [];
  /** @type {LoadGeneratorProcess | undefined} */
  #generator;
  /** @type {ReturnType<typeof import("../shared/slow-places.mjs").createSlowPlaces> | undefined} */
  #slowPlaces;
  #untilSuiteEnds = new AsyncDisposableStack();
  #isEnding = false;

  /**
   * @param {import("./flags.mjs").Flags} flags
   * @param {readonly import("../shared/clusters.mjs").Kind[]} kinds
   * @param {string} folder
   */
  constructor(flags, kinds, folder) {
    this.#flags = flags;
    this.#kinds = kinds;
    this.#folder = folder;
  }

  /**
   * Runs the loads. If a load fails for one product, the failure is added to `failures` and
   * everything else continues.
   * @param {readonly Load[]} loads
   */
  async run(loads) {
    for (const members of this.#flags.members) {
      const meant = loads.filter(({ members: sizes }) => sizes?.includes(members) ?? true);
      for (const suite of new Set(meant.map((load) => load.suite))) {
        const ofSuite = meant.filter((load) => load.suite === suite);
        await this.#runOrRecordFailure(`${suite}, ${members} members`, () =>
          this.#suite(ofSuite, members),
        );
      }
    }
  }

  get isEnding() {
    return this.#isEnding;
  }

  /** Stops every process of this benchmark. */
  async end() {
    this.#isEnding = true;
    await Promise.all([this.#generator?.stop(), this.#removeClusters()]);
  }

  async #removeClusters() {
    await Promise.all(this.#clusters.map((cluster) => cluster.remove()));
    this.#clusters = [];
    await this.#untilSuiteEnds.disposeAsync();
    this.#untilSuiteEnds = new AsyncDisposableStack();
    this.#slowPlaces?.remove();
    this.#slowPlaces = undefined;
  }

  /** @param {readonly Load[]} loads of one suite @param {number} members */
  async #suite(loads, members) {
    const { suite = "", conditions } = loads[0] ?? {};
    const folder = `${this.#folder}/${suite}-${members}`;
    try {
      if (conditions) {
        // Imported late: few suites need the folder `test`.
        const { createSlowPlaces } = await import("../shared/slow-places.mjs");
        this.#slowPlaces = createSlowPlaces(conditions, { members, folder });
      }
      for (const kind of this.#kinds)
        await this.#start(kind, { members, folder, hasTls: suite === "tools" && members > 1 });
      for (const load of loads) {
        await this.#runOrRecordFailure(`${load.name}, ${members} members`, () =>
          this.#load(load, members),
        );
      }
    } finally {
      await this.#removeClusters();
    }
  }

  /** @param {Load} load @param {number} members */
  async #load(load, members) {
    const context = this.#context();
    await load.calibrate?.(this.#clusters, context);
    // Round 0 is a warm-up and is not counted: code is compiled, and files and tables grow to their
    // usual size. A server runs for months, so its first seconds are not representative.
    const first = load.isCold || load.once ? 1 : 0;
    const last = load.once ? 1 : this.#flags.rounds;
    const able = new Set(this.#clusters);
    for (let round = first; round <= last; round++) {
      // The order alternates, because the second product runs on the machine in the state that the
      // first left it in.
      const order = round % 2 === 1 ? this.#clusters : this.#clusters.toReversed();
      for (const cluster of order.filter((one) => able.has(one))) {
        const what = `${load.name}, ${members} members of ${cluster.kind}`;
        const isDone = await this.#runOrRecordFailure(what, async () => {
          if (round === 0) return await this.#warmUp(load, cluster, context);
          const figures = await this.#attempt(load, cluster, context);
          this.#printRound(round, load, cluster, figures);
          this.results.push({ kind: cluster.kind, members, load: load.name, round, figures });
        });
        if (!isDone) able.delete(cluster);
      }
    }
  }

  /**
   * Runs the load until the time of the warm-up has passed. A cold run ends early, because its
   * number of requests is computed from its slow initial speed.
   * @param {Load} load
   * @param {Cluster} cluster
   * @param {Context} context
   */
  async #warmUp(load, cluster, context) {
    const endMs = performance.now() + this.#flags.warmUp * 1_000;
    for (let seconds = this.#flags.warmUp; seconds > 0;) {
      const figures = await this.#attempt(load, cluster, { ...context, seconds, isWarmUp: true });
      this.#printRound(0, load, cluster, figures);
      seconds = (endMs - performance.now()) / 1_000;
    }
  }

  /**
   * Runs `work` and returns false if it failed.
   * @param {string} what
   * @param {() => Promise<void>} work
   */
  async #runOrRecordFailure(what, work) {
    try {
      await work();
      return true;
    } catch (error) {
      if (this.#isEnding) throw error;
      const reason = error instanceof Error ? error.message : String(error);
      this.failures.push(`${what}: ${reason}`);
      printLine(`not measured: ${what}: ${reason}`);
      return false;
    }
  }

  /**
   * @param {import("../shared/clusters.mjs").Kind} kind
   * @param {{ members: number, folder: string, hasTls: boolean }} options
   */
  async #start(kind, { members, folder, hasTls }) {
    const { profile, before, etcd } = this.#flags;
    const places = this.#slowPlaces?.places;
    printLine(`starting ${members === 1 ? "a member" : `${members} members`} of ${kind}`);
    const ports = await freePorts((hasTls ? 3 : 2) * members);
    const cluster = new Cluster(kind, {
      folder,
      flags: SUITE_FLAGS[places ? "conditions" : "standard"],
      places,
      ports: ports.slice(0, 2 * members),
      tlsPorts: ports.slice(2 * members),
      etcd,
      profile: profile && `${profile}/${kind}`,
      ...(kind === "before" && before !== undefined ? { checkout: before } : {}),
    });
    this.#clusters.push(cluster);
    cluster.start();
    await cluster.ready();
  }

  /** @param {Load} load @param {Cluster} cluster @param {Context} context */
  async #attempt(load, cluster, context) {
    for (let attempt = 1; ; attempt++) {
      try {
        return await load.run(cluster, context);
      } catch (error) {
        if (attempt === ATTEMPTS || this.#isEnding) throw error;
        const reason = error instanceof Error ? error.message : String(error);
        printLine(`${load.name} on ${cluster.kind} again, because ${reason}`);
        // Starts members again that the load stopped or that crashed. They keep their data.
        cluster.start();
        await cluster.ready();
      }
    }
  }

  /** @returns {Context} */
  #context() {
    const { seconds, valueBytes, keys, programs } = this.#flags;
    return {
      programs,
      untilSuiteEnds: this.#untilSuiteEnds,
      folder: this.#folder,
      seconds,
      valueBytes,
      keys,
      isWarmUp: false,
      generator: () => {
        if (this.#generator === undefined || this.#generator.hasEnded) {
          this.#generator = new LoadGeneratorProcess();
        }
        return this.#generator;
      },
      say: printLine,
    };
  }

  /**
   * @param {number} round
   * @param {Load} load
   * @param {Cluster} cluster
   * @param {import("./loads/load.mjs").Measurement} figures
   */
  #printRound(round, load, cluster, figures) {
    const texts = load.figures.map(
      ({ key, title, unit }) => `${title}${title && " "}${formatShortNumber(figures[key])} ${unit}`,
    );
    const cpu = figures["cpuMicros"];
    if (cpu !== undefined) texts.push(`members' CPU ${formatShortNumber(cpu)} µs each`);
    const size = `${cluster.members.length}×${cluster.kind}`.padEnd(9);
    printLine(`round ${round}  ${size} ${load.name.padEnd(28)} ${texts.join("  ")}`);
  }
}

/** @param {string} text */
function printLine(text) {
  console.error(text);
}

/** Formats a number with three significant digits. @param {number | undefined} value */
export function formatShortNumber(value) {
  if (value === undefined || Number.isNaN(value)) return "-";
  if (Math.abs(value) >= 100) return Math.round(value).toLocaleString("en");
  return value.toPrecision(3);
}
