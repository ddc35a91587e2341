// @ts-check
/**
 * The flags of `npm run bench -- store`. They are parsed and checked here, and `HELP` documents them.
 */
import { spawnSync } from "node:child_process";
import { dirname, join } from "node:path";
import { parseCommandLine } from "../../lib/command-line.mjs";
import { root } from "../../lib/prepare.mjs";

export const HELP = `npm run bench -- store [flags]

  --members LIST     cluster sizes, comma-separated: 1, 3 or 5 (default 1,3)
  --rounds N         number of counted rounds per load; the clusters alternate (default 3)
  --seconds N        approximate duration of each run (default 3)
  --warm-up N        approximate duration of the warm-up per load (default 8)
  --quick            one round of one second, three members, fewer keys: about six minutes
  --only LOAD…       loads by name or part of a name, comma-separated or repeated (see --list)
                     "--only filled" runs the loads on a large store, which no other flag selects
                     "--only conditions" runs the loads on slow links and disks (Linux, root)
                     "--only tools" runs etcd's benchmark, the JSON gateway and the command lines
  --list             list the names of the loads
  --check-generator  only compare Sagong's load generator with h2load under the same loads
  --product KIND     measure only sagong or only etcd
  --etcd FILE        the etcd to compare with (default: the one on the PATH)
  --etcdctl FILE, --benchmark FILE
                     etcd's tools (default: beside --etcd)
  --kubectl FILE     the kubectl to compare with (default: .tools/kubectl)
  --before DIR       also measure the Sagong build of another checkout
  --value-bytes N    size of the values in bytes (default 256)
  --keys N           number of keys in the large store (default 1000000)
  --data-dir DIR     folder for the data of the clusters (default: the system's temporary folder)
  --json FILE        write every measurement, the medians, and facts about the machine to FILE
  --chart FILE       write the ratios to FILE as an SVG
  --from FILE        do not measure; create the report and chart from an earlier --json file
  --date TEXT        date of the record (default: today)
  --profile DIR      write a CPU profile of each member to DIR/sagong and DIR/before
  --no-build         use the existing build`;

/** @typedef {Exclude<ReturnType<typeof readFlags>, "help">} Flags */

const QUICK = { rounds: 1, seconds: 1, warmUp: 5, members: [3], keys: 100_000 };
const FULL = { rounds: 3, seconds: 3, warmUp: 8, members: [1, 3], keys: 1_000_000 };

/** Throws an error with a readable message. @param {readonly string[]} args */
export function readFlags(args) {
  const defaults = args.includes("--quick") ? QUICK : FULL;
  const result = parseCommandLine(
    {
      members: { type: "wholes", default: defaults.members },
      rounds: { type: "whole", default: defaults.rounds },
      seconds: { type: "whole", default: defaults.seconds },
      "warm-up": { type: "whole", default: defaults.warmUp },
      quick: { type: "boolean" },
      only: { type: "list" },
      list: { type: "boolean" },
      "check-generator": { type: "boolean" },
      product: { type: "string" },
      etcd: { type: "string", default: "etcd" },
      etcdctl: { type: "string" },
      benchmark: { type: "string" },
      kubectl: { type: "string", default: `${root}.tools/kubectl` },
      before: { type: "string" },
      "value-bytes": { type: "whole", default: 256 },
      keys: { type: "whole", default: defaults.keys },
      "data-dir": { type: "string" },
      from: { type: "string" },
      json: { type: "string" },
      chart: { type: "string" },
      date: { type: "string" },
      profile: { type: "string" },
      "no-build": { type: "boolean" },
    },
    { args: joinLists(args), mayHaveWords: false },
  );
  if (result === "help") return result;
  const { flags } = result;
  const { product, members, only = [] } = flags;
  if (product !== undefined && product !== "sagong" && product !== "etcd")
    throw new Error(`--product=${product}: expected sagong or etcd`);
  if (members.some((size) => ![1, 3, 5].includes(size)))
    throw new Error(`--members=${members.join()}: expected 1, 3 or 5, or several of them`);
  return {
    ...flags,
    product: /** @type {"sagong" | "etcd" | undefined} */ (product),
    members: [...new Set(members)],
    only: only.flatMap((text) => text.split(",")).filter((text) => text !== ""),
    programs: {
      etcdctl: flags.etcdctl ?? join(dirname(flags.etcd), "etcdctl"),
      benchmark: flags.benchmark ?? join(dirname(flags.etcd), "benchmark"),
      kubectl: flags.kubectl,
    },
    warmUp: flags["warm-up"],
    checkGenerator: flags["check-generator"],
    valueBytes: flags["value-bytes"],
  };
}

/**
 * Treats `--only put@1 put@100` like `--only put@1 --only put@100`.
 * @param {readonly string[]} args
 */
function joinLists(args) {
  /** @type {string[]} */
  const joined = [];
  let isList = false;
  for (const arg of args) {
    if (arg.startsWith("-")) isList = arg === "--only";
    else if (isList && joined.at(-1) !== "--only") joined.push("--only");
    joined.push(arg);
  }
  return joined;
}

/** @param {string} program */
export function isOnPath(program) {
  return spawnSync(program, ["--version"], { stdio: "ignore" }).error === undefined;
}
