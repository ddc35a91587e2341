// @ts-check
/**
 * The flags of `npm run bench -- store`. They are parsed and checked here, and `HELP` documents them.
 */
import { spawnSync } from "node:child_process";
import { parseArgs } from "node:util";

export const HELP = `npm run bench -- store [flags]

  --members LIST     cluster sizes, comma-separated: 1, 3 or 5 (default 1,3)
  --rounds N         number of counted rounds per load; the clusters alternate (default 3)
  --seconds N        approximate duration of each run (default 3)
  --warm-up N        approximate duration of the warm-up per load (default 8)
  --quick            one round of one second, three members, fewer keys: about six minutes
  --only LOAD…       loads by name or part of a name, comma-separated or repeated (see --list)
                     "--only filled" runs the loads on a large store, which no other flag selects
                     "--only conditions" runs the loads on slow links and disks (Linux, root)
  --stalls           also measure the "no stalls" figures (see --list), which takes four minutes
  --list             list the names of the loads
  --check-generator  only compare Sagong's load generator with h2load under the same loads
  --product KIND     measure only sagong or only etcd
  --etcd FILE        the etcd to compare with (default: the one on the PATH)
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

/** @typedef {"sagong" | "etcd"} Product */

/**
 * @typedef {object} Flags
 * @property {"measure" | "list" | "help"} action
 * @property {string | undefined} from
 * @property {readonly number[]} members
 * @property {number} rounds
 * @property {number} seconds
 * @property {number} warmUp seconds
 * @property {boolean} isQuick
 * @property {readonly string[]} only
 * @property {boolean} stalls
 * @property {boolean} checkGenerator
 * @property {Product | undefined} product
 * @property {string} etcd program
 * @property {string | undefined} before
 * @property {number} valueBytes
 * @property {number} keys
 * @property {string | undefined} dataDir
 * @property {string | undefined} json
 * @property {string | undefined} chart
 * @property {string | undefined} date
 * @property {string | undefined} profile
 * @property {boolean} build
 */

const QUICK = { rounds: 1, seconds: 1, warmUp: 5, members: "3", keys: 100_000 };
const FULL = { rounds: 3, seconds: 3, warmUp: 8, members: "1,3", keys: 1_000_000 };

/** @param {readonly string[]} args @returns {Flags} throws an error with a readable message */
export function readFlags(args) {
  const { values } = parseArgs({
    args: joinLists(args),
    options: OPTIONS,
    allowPositionals: false,
  });
  const defaults = values.quick ? QUICK : FULL;
  const { product } = values;
  if (product !== undefined && product !== "sagong" && product !== "etcd") {
    throw new Error(`--product ${product}: expected sagong or etcd`);
  }
  return {
    action: values.help ? "help" : values.list ? "list" : "measure",
    members: membersOf(values.members ?? defaults.members),
    rounds: parseWholeNumber("rounds", values.rounds, defaults.rounds),
    seconds: parseWholeNumber("seconds", values.seconds, defaults.seconds),
    warmUp: parseWholeNumber("warm-up", values["warm-up"], defaults.warmUp),
    isQuick: values.quick === true,
    only: listOf(values.only ?? []),
    stalls: values.stalls === true,
    checkGenerator: values["check-generator"] === true,
    product,
    etcd: values.etcd ?? "etcd",
    before: values.before,
    valueBytes: parseWholeNumber("value-bytes", values["value-bytes"], 256),
    keys: parseWholeNumber("keys", values.keys, defaults.keys),
    dataDir: values["data-dir"],
    from: values.from,
    json: values.json,
    chart: values.chart,
    date: values.date,
    profile: values.profile,
    build: values["no-build"] !== true,
  };
}

const OPTIONS = /** @type {const} */ ({
  members: { type: "string" },
  rounds: { type: "string" },
  seconds: { type: "string" },
  "warm-up": { type: "string" },
  quick: { type: "boolean" },
  only: { type: "string", multiple: true },
  stalls: { type: "boolean" },
  list: { type: "boolean" },
  "check-generator": { type: "boolean" },
  product: { type: "string" },
  etcd: { type: "string" },
  before: { type: "string" },
  "value-bytes": { type: "string" },
  keys: { type: "string" },
  "data-dir": { type: "string" },
  from: { type: "string" },
  json: { type: "string" },
  chart: { type: "string" },
  date: { type: "string" },
  profile: { type: "string" },
  "no-build": { type: "boolean" },
  help: { type: "boolean", short: "h" },
});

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

/** @param {readonly string[]} texts */
function listOf(texts) {
  return texts.flatMap((text) => text.split(",")).filter((text) => text !== "");
}

/** @param {string} text */
function membersOf(text) {
  const sizes = listOf([text]).map((word) => parseWholeNumber("members", word, 0));
  const wrong = sizes.find((size) => ![1, 3, 5].includes(size));
  if (wrong !== undefined || sizes.length === 0) {
    throw new Error(`--members ${text}: expected 1, 3 or 5, or several of them`);
  }
  return [...new Set(sizes)];
}

/** @param {string} name @param {string | undefined} text @param {number} standard */
function parseWholeNumber(name, text, standard) {
  if (text === undefined) return standard;
  const value = Number(text);
  if (Number.isSafeInteger(value) && value > 0) return value;
  throw new Error(`--${name} ${text}: expected a whole number above 0`);
}

/** @param {string} program */
export function isOnPath(program) {
  return spawnSync(program, ["--version"], { stdio: "ignore" }).error === undefined;
}
