/**
 * Computes the responses of `/health`, `/livez` and `/readyz`, with the texts of etcd 3.6. It gets
 * the state of the member from `HealthSource` and does not depend on HTTP.
 */
import { type Clock, errorText, type Timer } from "@sagong/base";
import { StoreError } from "../errors/store-error.ts";

export interface HealthSource {
  /** etcd's names of active alarms: NOSPACE, CORRUPT. */
  alarms(): readonly string[];
  hasLeader(): boolean;
  isLearner(): boolean;
  /** Describes the disk problem that keeps this member from working. Undefined if there is none. */
  diskTrouble(): string | undefined;
  readonly clock: Clock;
  readonly electionTimeoutMs: number;
  /** Reads one key of the store. Rejects with the same error as a client's Range. */
  read(options: { readonly serializable: boolean }): Promise<void>;
}

export interface Health {
  readonly healthy: boolean;
  /** Empty if healthy. */
  readonly reason: string;
}

/** `/health` checks alarms, then the leader, then a read. The first failure is the reason. */
export async function checkHealth(
  source: HealthSource,
  options: { readonly excluded: ReadonlySet<string>; readonly serializable: boolean },
): Promise<Health> {
  const alarm = source.alarms().find((name) => !options.excluded.has(name));
  if (alarm !== undefined) return { healthy: false, reason: `ALARM ${alarm}` };
  if (!options.serializable && !source.hasLeader()) {
    return { healthy: false, reason: "RAFT NO LEADER" };
  }
  try {
    await (options.serializable ? serializableRead : linearizableRead)(source);
  } catch (error) {
    return { healthy: false, reason: `RANGE ERROR:${errorText(error)}` };
  }
  return { healthy: true, reason: "" };
}

export type Probe = "livez" | "readyz";
type Check = (source: HealthSource) => Promise<void>;

const serializableRead: Check = (source) => source.read({ serializable: true });

/** Interval at which a waiting read checks whether the member can still answer it. */
const LOOK_MS = 100;

/**
 * A linearizable read that fails fast, unlike a client's read, which may wait for seconds. It fails
 * if the disk has a problem, or if there is no leader after an election timeout.
 */
const linearizableRead: Check = async (source) => {
  const { clock, electionTimeoutMs } = source;
  let timer: Timer | undefined;
  const hopeless = new Promise<never>((_resolve, reject) => {
    const checkMember = (waitedMs: number): void => {
      const trouble = source.diskTrouble();
      if (trouble !== undefined) reject(new Error(trouble));
      else if (waitedMs >= electionTimeoutMs && !source.hasLeader())
        reject(new StoreError("noLeader"));
      else timer = clock.schedule(LOOK_MS, () => checkMember(waitedMs + LOOK_MS));
    };
    checkMember(0);
  });
  try {
    await (timer ? Promise.race([hopeless, source.read({ serializable: false })]) : hopeless);
  } finally {
    timer?.cancel();
  }
};

const CHECKS: Readonly<Record<Probe, ReadonlyMap<string, Check>>> = {
  livez: new Map([["serializable_read", serializableRead]]),
  readyz: new Map<string, Check>([
    [
      "data_corruption",
      async (source) => {
        if (source.alarms().includes("CORRUPT")) throw new Error("alarm activated: CORRUPT");
      },
    ],
    ["serializable_read", serializableRead],
    ["linearizable_read", linearizableRead],
    [
      "non_learner",
      async (source) => {
        if (source.isLearner()) throw new Error("not supported for learner");
      },
    ],
  ]),
};

export function probeCheckNames(probe: Probe): readonly string[] {
  return [...CHECKS[probe].keys()];
}

interface ProbeResult {
  readonly healthy: boolean;
  /** One line for each check: `[+]name ok` or `[-]name failed: reason`. */
  readonly lines: string;
  readonly outcomes: readonly { readonly name: string; readonly ok: boolean }[];
}

/** Runs the checks in `names` in the probe's order. */
export async function runProbe(
  probe: Probe,
  source: HealthSource,
  names: ReadonlySet<string>,
): Promise<ProbeResult> {
  let lines = "";
  const outcomes: { readonly name: string; readonly ok: boolean }[] = [];
  for (const [name, check] of CHECKS[probe]) {
    if (!names.has(name)) continue;
    try {
      await check(source);
      lines += `[+]${name} ok\n`;
      outcomes.push({ name, ok: true });
    } catch (error) {
      lines += `[-]${name} failed: ${errorText(error)}\n`;
      outcomes.push({ name, ok: false });
    }
  }
  return { healthy: outcomes.every((outcome) => outcome.ok), lines, outcomes };
}
