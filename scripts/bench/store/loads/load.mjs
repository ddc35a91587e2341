// @ts-check
/**
 * Definition of a load: one kind of work that runs on every cluster in turn, and its figures. The
 * load does not know when or where it runs.
 *
 * @typedef {object} Figure
 * @property {string} key key in a measurement
 * @property {string} title for example "puts/s"
 * @property {string} unit for example "/s", "ms", "MiB"
 * @property {"more" | "less"} better
 * @property {number} [limit] upper limit for Sagong, independent of etcd's value
 * @property {number} [goal] minimum ratio to etcd, for clusters of `GOAL_MEMBERS`
 *
 * @typedef {Readonly<Record<string, number>>} Measurement figures of one run by key; further keys
 * that
 *   the report knows: `p50Ms`, `p99Ms`, `cpuMicros` of all members for one operation, `clientCpu` in
 *   cores
 *
 * @typedef {object} Context
 * @property {string} folder folder for the benchmark's own files
 * @property {number} seconds about how long a run takes
 * @property {number} valueBytes
 * @property {number} keys of the large store
 * @property {boolean} isWarmUp a run that is not counted
 * @property {() => import("../generator.mjs").LoadGeneratorProcess} generator
 * @property {Record<"benchmark" | "etcdctl" | "kubectl", string>} programs
 * @property {AsyncDisposableStack} untilSuiteEnds
 * @property {(text: string) => void} say progress
 *
 * @typedef {object} Load
 * @property {string} name
 * @property {string} title for readers
 * @property {SuiteName} suite
 * @property {readonly number[] | undefined} [members] cluster sizes on which it runs; default: all
 * @property {import("../../shared/slow-places.mjs").Conditions} [conditions] the same in a whole suite
 * @property {readonly Figure[]} figures
 * @property {boolean} [once] runs one round without a warm-up
 * @property {boolean} [isCold] runs without a warm-up
 * @property {(clusters: readonly Cluster[], context: Context) => Promise<void>} [calibrate] runs
 * before the first round with all clusters
 * @property {(cluster: Cluster, context: Context) => Promise<Measurement>} run rejects if a figure
 * would be wrong
 *
 * @typedef {"calls" | "watch" | "failover" | "large" | "filled" | `conditions ${string}` | `tools${string}`} SuiteName loads of one suite
 *   run on the same clusters
 * @typedef {import("../../shared/clusters.mjs").Cluster} Cluster
 */

/** The cluster size to which the goals apply, except for loads that do not run on this size. */
export const GOAL_MEMBERS = 3;

/**
 * Member flags that differ between suites. `snapshotCount` is the number of log entries between two
 * snapshots of the store. It has etcd 3.4's default, but today's default on slow links and disks.
 * @typedef {{ snapshotCount: number, logLevel: "error" | "info" }} SuiteFlags
 * @type {{ standard: SuiteFlags, conditions: SuiteFlags }}
 */
export const SUITE_FLAGS = {
  standard: { snapshotCount: 100_000, logLevel: "error" },
  conditions: { snapshotCount: 10_000, logLevel: "error" },
};

/** @param {Load} load @param {number} members */
export function hasGoals({ members: sizes }, members) {
  return members === GOAL_MEMBERS || (sizes !== undefined && !sizes.includes(GOAL_MEMBERS));
}
