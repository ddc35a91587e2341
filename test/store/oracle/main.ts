/**
 * The main program of `npm run verify -- compare-etcd`. Exit codes: 0 no difference, 1 a difference was
 * found, 2 the comparison could not run.
 */
import { errorText } from "@sagong/base";
import { readCommandLine } from "../../../scripts/lib/command-line.mjs";
import { findTool } from "../../support/tools.ts";
import { type CompareOptions, compareServers, type Totals } from "./compare.ts";
import { type ServerPair, startPair } from "./pair.ts";
import { REBUILDS } from "./step.ts";

const PROGRAMS_DEFAULT = 200;
const PROGRESS_MS = 30_000;

const HELP = `npm run verify -- compare-etcd [flags]

  Runs random programs of RPCs on the original etcd and on the Sagong store, which must answer alike.
  Some programs make our store rebuild its state in between, by one of:
  ${REBUILDS.join(", ")}.

  --calls N          run programs until this many calls are compared
  --programs N       number of programs, each with about 200 calls (default ${PROGRAMS_DEFAULT} without --calls)
  --rebuild-every N  one of N programs has a rebuild; 0 for none (default 20)
  --seed N           seed that determines the programs (default: random)
  --path N           run only the program that an earlier difference reported
  --shorten N        seconds to spend on shortening a program with a difference (default 120)
  --pairs N          number of pairs of servers that work at the same time (default 4)
  --etcd FILE        path of the original etcd (default: the installed one)
  --mutant NAME      put a known mistake into our store, which the comparison must find`;

async function main(): Promise<number> {
  const { flags } = readCommandLine(HELP, {
    calls: { type: "whole" },
    programs: { type: "whole" },
    "rebuild-every": { type: "whole", min: 0, default: 20 },
    seed: { type: "whole", min: 0, default: Date.now() % 1_000_000 },
    path: { type: "whole", min: 0 },
    shorten: { type: "whole", min: 0, default: 120 },
    pairs: { type: "whole", default: 4 },
    etcd: { type: "string" },
    mutant: { type: "string" },
  });
  const { calls, path: first } = flags;
  const programs = flags.programs ?? (calls === undefined ? PROGRAMS_DEFAULT : undefined);
  const choice: CompareOptions = {
    seed: flags.seed,
    rebuildEvery: flags["rebuild-every"],
    first,
    programs: first === undefined ? programs : 1,
    calls,
    shorteningMs: 1000 * flags.shorten,
  };
  const count = first === undefined ? flags.pairs : 1;
  const etcd = flags.etcd ?? findTool("etcd");
  if (etcd === undefined) return 2;
  const pairs: ServerPair[] = [];
  try {
    while (pairs.length < count) pairs.push(await startPair(etcd, flags.mutant));
    return await compare(pairs, choice);
  } finally {
    await Promise.all(pairs.map((pair) => pair.stop()));
  }
}

async function compare(pairs: readonly ServerPair[], choice: CompareOptions): Promise<number> {
  console.log(`Programs from seed ${choice.seed}, against etcd 3.${pairs[0]?.minor}`);
  const startedMs = performance.now();
  let toldMs = startedMs;
  const summary = ({ calls, programs, cut }: Totals): string => {
    const seconds = (performance.now() - startedMs) / 1000;
    const speed = `${seconds.toFixed(1)} s, ${Math.round(calls / seconds)} calls a second`;
    return `${calls} calls compared in ${speed}. Known bugs ended ${cut} of ${programs} programs early`;
  };
  const onProgress = (totals: Totals): void => {
    if (performance.now() < toldMs + PROGRESS_MS) return;
    toldMs = performance.now();
    console.error(summary(totals));
  };
  const { difference, totals } = await compareServers(pairs, { ...choice, onProgress });
  console.log(summary(totals));
  for (const how of REBUILDS) console.log(`${totals.rebuilds.get(how) ?? 0} × rebuild by ${how}`);
  for (const [bug, times] of totals.knownBugs) console.log(`${times} × ${bug}`);
  console.log(difference ?? "No difference");
  return difference === undefined ? 0 : 1;
}

try {
  process.exitCode = await main();
} catch (error) {
  console.error(`verify compare-etcd: ${errorText(error)}`);
  for (let cause = error; cause instanceof Error && cause.cause; cause = cause.cause) {
    console.error(`because ${errorText(cause.cause)}`);
  }
  process.exitCode = 2;
}
