/** `sagong kv check …`: tests whether a cluster can handle a load, with etcdctl's criteria. */
import { setMaxListeners } from "node:events";
import { encodeUtf8, quoteIfNeeded } from "@sagong/base";
import { MaintenanceService, type EtcdClient } from "@sagong/kv/client";
import type { Command as Program } from "commander";
import { residentMemory } from "../check/resident-memory.ts";
import { type LoadReport, runWriteLoad, type WriteLoad } from "../check/write-load.ts";
import { KV_EXIT, KvError } from "../kv-error.ts";
import { prefixRange } from "../requests/key-range.ts";
import type { Session, WithSession } from "../session.ts";
import { addCommand, addGroup } from "./add-command.ts";

type LoadName = "s" | "m" | "l" | "xl";

const LOAD_NAMES: Readonly<Record<string, LoadName>> = {
  s: "s",
  small: "s",
  m: "m",
  medium: "m",
  l: "l",
  large: "l",
  xl: "xl",
  xLarge: "xl",
};

/** Load of `check perf`: writes per second, for one minute. */
const PERFORMANCE: Readonly<Record<LoadName, { readonly rate: number; readonly clients: number }>> =
  {
    s: { rate: 150, clients: 50 },
    m: { rate: 1000, clients: 200 },
    l: { rate: 8000, clients: 500 },
    xl: { rate: 15_000, clients: 1000 },
  };

/** Load of `check datascale`: key-value pairs of one kilobyte each. */
const DATA: Readonly<Record<LoadName, { readonly count: number; readonly clients: number }>> = {
  s: { count: 10_000, clients: 50 },
  m: { count: 100_000, clients: 200 },
  l: { count: 1_000_000, clients: 500 },
  xl: { count: 3_000_000, clients: 1000 },
};

const PERFORMANCE_MS = 60_000;
const CLEANUP_MS = 30_000;
/** Minimum share of the wanted rate. The next two limits are in seconds. */
const LEAST_SHARE = 0.9;
const SLOWEST_MAX = 0.5;
const DEVIATION_MAX = 0.1;

interface CheckFlags {
  readonly load: string;
  readonly prefix: string;
  readonly autoCompact?: true;
  readonly autoDefrag?: true;
}

export function addCheckCommands(program: Program, withSession: WithSession): void {
  const examples = ["check perf --load=m", "check datascale --auto-compact"];
  const check = addGroup(program, {
    name: "check",
    description: "Check whether the cluster can handle a load.",
    examples,
  });
  const add = (
    name: string,
    description: string,
    run: (session: Session, load: LoadName, flags: CheckFlags) => Promise<void>,
  ): void => {
    addCommand<CheckFlags>(check, withSession, {
      name,
      description,
      examples,
      addFlags: (command) =>
        command
          .option(
            "--load <size>",
            "size of the load: s(mall), m(edium), l(arge) or xl (xLarge)",
            "s",
          )
          .option(
            "--prefix <prefix>",
            "prefix of the keys that are written",
            `/etcdctl-check-${name}/`,
          )
          .option("--auto-compact", "compact the store afterwards")
          .option("--auto-defrag", "defragment the store afterwards, to free disk space"),
      run: async (session, _words, flags) => {
        const load = LOAD_NAMES[flags.load];
        if (load) return await run(session, load, flags);
        throw new KvError(KV_EXIT.unsupported, `unknown load option ${flags.load}`);
      },
    });
  };
  add(
    "perf",
    "Write for one minute, and check whether the writes were fast enough.",
    checkPerformance,
  );
  add("datascale", "Write many keys, and show how much memory they use.", checkDataScale);
}

async function checkPerformance(
  session: Session,
  name: LoadName,
  flags: CheckFlags,
): Promise<void> {
  const { rate, clients } = PERFORMANCE[name];
  const load = {
    prefix: flags.prefix,
    keyBytes: 256,
    valueBytes: 1024,
    rate,
    count: Number.POSITIVE_INFINITY,
    durationMs: PERFORMANCE_MS,
  };
  if (session.io.isTerminal) {
    session.io.err(`Writing ${rate} keys a second, for ${PERFORMANCE_MS / 1000} seconds\n`);
  }
  const report = await measure(session, { clients, load, flags });
  const { writesPerSecond, slowest, deviation } = report;
  const throughput = Math.floor(writesPerSecond) + 1;
  const isLow = writesPerSecond / rate <= LEAST_SHARE;
  const isSlow = slowest > SLOWEST_MAX;
  const isUneven = deviation > DEVIATION_MAX;
  const lines = [
    ...errorLines(report),
    isLow
      ? `FAIL: Throughput too low: ${throughput} writes/s`
      : `PASS: Throughput is ${throughput} writes/s`,
    isSlow
      ? `Slowest request took too long: ${slowest.toFixed(6)}s`
      : `PASS: Slowest request took ${slowest.toFixed(6)}s`,
    isUneven
      ? `Stddev too high: ${deviation.toFixed(6)}s`
      : `PASS: Stddev is ${deviation.toFixed(6)}s`,
  ];
  const isPassed = report.errors.size === 0 && !isLow && !isSlow && !isUneven;
  session.write([`${[...lines, isPassed ? "PASS" : "FAIL"].join("\n")}\n`]);
  if (!isPassed) throw new KvError(KV_EXIT.failure, "FAIL", { isPrinted: false });
}

async function checkDataScale(session: Session, name: LoadName, flags: CheckFlags): Promise<void> {
  const { count, clients } = DATA[name];
  const load = {
    prefix: flags.prefix,
    keyBytes: 512,
    valueBytes: 512,
    count,
    durationMs: Number.POSITIVE_INFINITY,
  };
  const connection = await session.connectionSettings();
  const before = await residentMemory(connection);
  session.write([
    `Start data scale check for work load [${count} key-value pairs, ` +
      `${load.keyBytes + load.valueBytes} bytes per key-value, ${clients} concurrent clients].\n`,
  ]);
  let after = 0;
  const report = await measure(session, {
    clients,
    load,
    flags,
    beforeCleanup: async () => {
      after = await residentMemory(connection);
    },
  });
  if (report.errors.size > 0) {
    session.write([`${errorLines(report).join("\n")}\n`]);
    throw new KvError(KV_EXIT.failure, "FAIL", { isPrinted: false });
  }
  const megabytes = ((after - before) / 1024 ** 2).toFixed(2);
  session.write([`PASS: Approximate system memory used : ${megabytes} MB.\n`]);
}

interface MeasurementOptions {
  readonly clients: number;
  readonly load: WriteLoad;
  readonly flags: CheckFlags;
  readonly beforeCleanup?: () => Promise<void>;
}

/** Runs the load and deletes its keys, even after an interruption. */
async function measure(
  session: Session,
  { clients: count, load, flags, beforeCleanup }: MeasurementOptions,
): Promise<LoadReport> {
  const { prefix } = load;
  const keys = prefixRange(encodeUtf8(prefix));
  const client = await session.client();
  const { kvs } = await client.range({ ...keys, limit: 1 }, session.callOptions);
  if (kvs.length > 0) {
    const how = `Delete with 'sagong kv del --prefix ${quoteIfNeeded(prefix)}' first`;
    const message = `prefix ${JSON.stringify(prefix)} has keys. ${how}`;
    throw new KvError(KV_EXIT.invalidInput, message);
  }
  const endpoints = await session.endpoints();
  const clients = await Promise.all(
    Array.from({ length: count }, () => session.clientOf(endpoints)),
  );
  const { signal } = session.io;
  // Each client's call adds a listener.
  setMaxListeners(0, signal);
  try {
    const report = await runWriteLoad(clients, load, { clock: session.clock, signal });
    signal.throwIfAborted();
    await beforeCleanup?.();
    return report;
  } catch (error) {
    if (signal.aborted) throw new KvError(KV_EXIT.interrupted, "interrupted");
    throw error;
  } finally {
    await cleanUp(session, client, { keys, flags });
  }
}

async function cleanUp(
  session: Session,
  client: EtcdClient,
  { keys, flags }: { readonly keys: ReturnType<typeof prefixRange>; readonly flags: CheckFlags },
): Promise<void> {
  const options = { timeoutMs: CLEANUP_MS };
  const { header } = await client.deleteRange(keys, options);
  if (flags.autoCompact) {
    const revision = header?.revision ?? 0;
    session.write([`Compacting with revision ${revision}\n`]);
    await client.compact({ revision, physical: true }, options);
    session.write([`Compacted with revision ${revision}\n`]);
  }
  if (!flags.autoDefrag) return;
  const { defragment } = MaintenanceService.methods;
  for (const endpoint of await session.endpoints()) {
    session.write([`Defragmenting "${endpoint}"\n`]);
    const member = await session.memberClient(endpoint);
    await member.call(defragment, {}, options);
    session.write([`Defragmented "${endpoint}"\n`]);
  }
}

function errorLines({ errors }: LoadReport): readonly string[] {
  if (errors.size === 0) return [];
  const lines = [...errors].map(([error, count]) => `FAIL: ERROR(${error}) -> ${count}`);
  return ["FAIL: too many errors", ...lines];
}
