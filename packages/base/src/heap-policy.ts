/**
 * The flags of V8 for each role of a process. They are set once, at the start.
 * They only trade memory for speed: every command also works without them.
 *
 * Pretenuring is off, because requests look long-lived during a start, and V8 then allocates later ones
 * in the old generation. Array buffers count as growth, or each 64 MiB of them would cause a full collection.
 */

/** The version of Node.js whose flags were checked. Another one may lack a flag, or give it another meaning. */
const CHECKED_NODE_MAJOR = 26;

interface HeapPolicy {
  /** Growth of the old generation between two collections. V8 would choose up to 300. */
  readonly growthPercent: number;
  /** Half of the young generation, at most. */
  readonly semiSpaceMib?: number;
  /** Factor by which the young generation grows. V8's default is 2. */
  readonly youngFactor?: number;
}

/** A member has few objects, but each request passes through array buffers. */
const STORE: HeapPolicy = { growthPercent: 100, semiSpaceMib: 8 };
/** Each collection delays requests. */
const API_SERVER: HeapPolicy = { growthPercent: 100, semiSpaceMib: 16 };
/** Control loops hold large caches, and replace many of their objects soon. */
const CONTROL_LOOPS: HeapPolicy = { growthPercent: 50, semiSpaceMib: 32 };
/** These processes hold caches, and do little work per change. */
const LIGHT: HeapPolicy = { growthPercent: 50, semiSpaceMib: 8 };
/** A plan keeps nearly all that it reads, and ends soon. */
const PLAN: HeapPolicy = { growthPercent: 300, youngFactor: 16 };

const POLICIES: ReadonlyMap<string, HeapPolicy> = new Map([
  ["store", STORE],
  ["apiserver", API_SERVER],
  ["envtest", API_SERVER],
  ["controller-manager", CONTROL_LOOPS],
  ["scheduler", CONTROL_LOOPS],
  ["start", LIGHT],
  ["init", LIGHT],
  ["join", LIGHT],
  ["dev", LIGHT],
  ["node", LIGHT],
  ["container-node", LIGHT],
  ["dns", LIGHT],
  ["ingress", LIGHT],
  ["proxy", LIGHT],
  ["registry", LIGHT],
  ["console", LIGHT],
  ["plan", PLAN],
  ["what-if", PLAN],
]);

export interface HeapFlags {
  /** V8 reads these flags only before it creates the heap, so the supervisor passes them. */
  readonly commandLine: readonly string[];
  /** The program sets these flags before it loads the command. */
  readonly atStart: readonly string[];
}

/**
 * `words` are the command and its arguments. `userFlags` is the text of the flags that Node.js
 * already gets; they take precedence.
 */
export function heapFlags(
  [command = "", ...args]: readonly string[],
  nodeVersion: string,
  userFlags: string = "",
): HeapFlags {
  const major = Number.parseInt(nodeVersion, 10);
  const own = POLICIES.get(command);
  if (!own || major !== CHECKED_NODE_MAJOR) return { commandLine: [], atStart: [] };
  const { growthPercent, semiSpaceMib, youngFactor } = args.includes("--single") ? API_SERVER : own;
  const atStart = [
    "--no-allocation-site-pretenuring",
    `--heap-growing-percent=${growthPercent}`,
    "--external-memory-accounted-in-global-limit",
  ];
  // Sparkplug compiles nearly all code of a start, and V8 never frees the result. `gc` collects once after the start.
  if (own !== PLAN) atStart.push("--no-sparkplug", "--expose-gc");
  if (youngFactor !== undefined) atStart.push(`--semi-space-growth-factor=${youngFactor}`);
  // V8 grows the young generation under any lasting load, so an idle one can be small.
  const commandLine = semiSpaceMib
    ? ["--min-semi-space-size=1", `--max-semi-space-size=${semiSpaceMib}`]
    : [];
  const taken = new Set(userFlags.split(/\s/).map(flagName));
  const isFree = (flag: string): boolean => !taken.has(flagName(flag));
  return { commandLine: commandLine.filter(isFree), atStart: atStart.filter(isFree) };
}

function flagName(flag: string): string {
  const [name = ""] = flag.split("=");
  return name.replaceAll("_", "-").replace("--no-", "--");
}
