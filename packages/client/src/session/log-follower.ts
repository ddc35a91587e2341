/**
 * Follows the logs of all containers in a changing set of pods. Each run of a container is shown
 * once and completely, even if it ended before the next change was seen. A container's runs are
 * shown one after the other.
 */
import { isApiError, PODS } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { LogSource } from "../objects/log-sources.ts";
import type { ObjectSession } from "../objects/object-session.ts";
import { splitLines } from "../objects/split-lines.ts";
import { queryText, resourcePath } from "../rest/rest-path.ts";

/** Maximum number of logs that are followed at the same time. Each needs a stream of the server. */
const MAX_FOLLOWED = 1_000;

export interface LogFollowerOptions {
  readonly show: (source: LogSource, line: string) => void;
  /** Called if a log cannot be read. `hasEnded` is true for a container that has ended for good. */
  readonly onError: (error: unknown, hasEnded: boolean) => void;
  readonly signal: AbortSignal;
  /** Containers to follow. Default: all. */
  readonly isWanted?: (pod: Pod, container: string) => boolean;
  /** Query parameters for containers that ran before the first update. */
  readonly query?: Readonly<Record<string, string | number | boolean | undefined>>;
  /** Query parameters for all containers. */
  readonly format?: Readonly<Record<string, string | number | boolean | undefined>>;
}

interface FollowedContainer {
  /** Id of the container's latest run. */
  latest: string;
  /** Resolves when the log of the latest run has ended. */
  shown: Promise<void>;
}

export class LogFollower {
  readonly #calls: ObjectSession["calls"];
  readonly #options: LogFollowerOptions;
  readonly #containers = new Map<string, FollowedContainer>();
  #open = 0;
  #isFirst = true;

  constructor({ calls }: Pick<ObjectSession, "calls">, options: LogFollowerOptions) {
    this.#calls = calls;
    this.#options = options;
  }

  /** Starts following any new container runs in `pods`. */
  update(pods: Iterable<Pod>): void {
    for (const pod of pods) {
      for (const [container, run, hasEnded] of startedContainers(pod)) {
        if (this.#options.isWanted?.(pod, container) === false) continue;
        this.#follow(pod, container, run, hasEnded);
      }
    }
    this.#isFirst = false;
  }

  /** Resolves when all logs have ended. */
  async waitForEnd(): Promise<void> {
    await Promise.all([...this.#containers.values()].map(({ shown }) => shown));
  }

  #follow({ metadata }: Pod, container: string, run: string, hasEnded: boolean): void {
    const { namespace = "", name: pod = "", uid = "" } = metadata;
    const key = `${uid}/${container}`;
    const before = this.#containers.get(key);
    if (before?.latest === run) return;
    const query = this.#isFirst ? this.#options.query : undefined;
    const followed: FollowedContainer = { latest: run, shown: Promise.resolve() };
    this.#containers.set(key, followed);
    const source = { namespace, pod, container };
    followed.shown = (before?.shown ?? Promise.resolve()).then(() => {
      // The server only knows the last two runs of a container.
      const isPrevious = this.#containers.get(key) !== followed;
      return this.#printLog(
        source,
        isPrevious ? { previous: true } : { follow: true, ...query },
        hasEnded,
      );
    });
  }

  async #printLog(
    source: LogSource,
    query: LogFollowerOptions["query"],
    hasEnded: boolean,
  ): Promise<void> {
    const { show, onError, signal, format } = this.#options;
    const { namespace, pod, container } = source;
    if (signal.aborted) return;
    if (this.#open >= MAX_FOLLOWED) {
      onError(
        new Error(`${pod}/${container}: more than ${MAX_FOLLOWED} logs are followed`),
        hasEnded,
      );
      return;
    }
    this.#open++;
    try {
      const path = resourcePath(PODS, { namespace, name: pod, subresource: "log" });
      const text = queryText({ container, ...format, ...query });
      for await (const line of splitLines(await this.#calls.stream(`${path}${text}`, signal)))
        show(source, line);
    } catch (error) {
      // The pod was deleted together with its logs.
      if (!signal.aborted && !isApiError(error, "NotFound")) onError(error, hasEnded);
    } finally {
      this.#open--;
    }
  }
}

/** The containers that have started, with the id of their latest run. */
function startedContainers({
  status = {},
}: Pod): readonly (readonly [container: string, run: string, hasEnded: boolean])[] {
  const all = [
    ...(status.initContainerStatuses ?? []),
    ...(status.containerStatuses ?? []),
    ...(status.ephemeralContainerStatuses ?? []),
  ];
  return all.flatMap(({ name, state, lastState, containerID }) => {
    // While a container waits for its next run, it still has the last run's id.
    const run =
      state?.running || state?.terminated ? containerID : lastState?.terminated?.containerID;
    return run === undefined || run === ""
      ? []
      : [[name, run, Boolean(state?.terminated)] as const];
  });
}
