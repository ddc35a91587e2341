/**
 * Computes each container's current CPU usage from the CPU time used since a sample taken a few
 * seconds ago. Samples are taken periodically, so that requests need not wait.
 */
import { type Clock, errorText, type Logger, type Timer } from "@sagong/base";
import { USAGE_STEP_MS } from "@sagong/client/agent";
import type { ContainerUsage } from "../runtime/model/container-state.ts";

export interface Usage extends Omit<ContainerUsage, "id"> {
  readonly atMs: number;
  /** Average number of used cores since the previous sample. */
  readonly cores: number;
}

export interface UsageSamplerDependencies {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly read: () => Promise<readonly ContainerUsage[]>;
  /** Gets each periodic sample, keyed by container id. */
  readonly onSample?: (usage: ReadonlyMap<string, Usage>, isFirst: boolean) => Promise<void>;
}

/** Also the default of metrics-server's --metric-resolution. */
const PERIOD_MS = USAGE_STEP_MS;
/**
 * Minimum period between two samples. Times have a precision of a hundredth of a second, so shorter
 * periods are inaccurate.
 */
const WINDOW_LEAST_MS = 5_000;

interface Sample {
  readonly atMs: number;
  readonly usage: ReadonlyMap<string, ContainerUsage>;
}

export class UsageSampler {
  readonly #dependencies: UsageSamplerDependencies;
  /** Samples, the latest last. */
  #samples: readonly Sample[] = [];
  #timer: Timer | undefined;

  constructor(dependencies: UsageSamplerDependencies) {
    this.#dependencies = dependencies;
  }

  start(): void {
    const { clock, logger, onSample } = this.#dependencies;
    this.#takeSample()
      .then((sample) => {
        const before = this.#samples.at(-1);
        this.#samples = [...this.#samples.slice(-1), sample];
        return onSample?.(usageSince(before, sample), before === undefined);
      })
      .catch((error: unknown) =>
        logger.warn("the use of the machine could not be read", { error: errorText(error) }),
      );
    this.#timer = clock.schedule(PERIOD_MS, () => this.start());
  }

  stop(): void {
    this.#timer?.cancel();
  }

  /** Returns the usage, keyed by container id. */
  async read(): Promise<ReadonlyMap<string, Usage>> {
    const sample = await this.#takeSample();
    const before = this.#samples.findLast(({ atMs }) => sample.atMs - atMs >= WINDOW_LEAST_MS);
    return usageSince(before, sample);
  }

  async #takeSample(): Promise<Sample> {
    const { clock, read } = this.#dependencies;
    const usage = new Map((await read()).map((one) => [one.id, one]));
    return { atMs: clock.wallMs(), usage };
  }
}

function usageSince(
  before: Sample | undefined,
  { atMs, usage }: Sample,
): ReadonlyMap<string, Usage> {
  return new Map(
    [...usage].map(([id, { id: _id, ...now }]) => {
      const old = before?.usage.get(id);
      // For a new container, its start time counts as a first sample with zero usage.
      const [sinceMs, seconds] =
        before && old ? [before.atMs, old.cpuSeconds] : [now.startedAtMs, 0];
      const elapsed = Math.max(atMs - sinceMs, 1) / 1_000;
      const cores = Math.max(0, now.cpuSeconds - seconds) / elapsed;
      return [id, { ...now, atMs, cores }];
    }),
  );
}
