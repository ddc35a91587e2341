/**
 * The logs of all pods of an object. New pods and restarted containers are added, so the stream goes
 * on during a rollout, and begins with the end of the previous run.
 */
import { isApiError, PODS } from "@sagong/api";
import { delay, errorText } from "@sagong/base";
import { type ObjectSession, splitLines } from "@sagong/client/objects";
import { queryText, resourcePath } from "@sagong/client/rest";
import { type ContainerRun, containerRuns } from "../../logs/container-runs.js";
import type { LogLine } from "../../protocol/logs.js";
import type { ObjectPlace } from "../../protocol/objects.js";
import { findPods } from "../find-pods.js";
import type { PartOptions } from "./part-options.js";

interface LogsRequest {
  readonly id: number;
  readonly place: ObjectPlace;
}

/** Time between two searches for new pods. */
const SEARCH_MS = 2_000;
const SEND_MS = 100;
/** Lines of each container from before the stream was opened. */
const TAIL_LINES = 200;
/** Maximum number of lines that wait for the page. Then the logs are read more slowly. */
const MAX_WAITING = 2_000;
/** Maximum number of containers that are followed at a time. */
const MAX_RUNS = 200;

export class OpenLogs {
  readonly #closing = new AbortController();
  readonly #options: PartOptions;
  readonly #id: number;
  /** Runs whose logs were opened, by their keys. */
  readonly #opened = new Set<string>();
  #waiting: LogLine[] = [];
  /** Resolves when the page has taken the waiting lines. */
  #sent: Promise<void> | undefined;

  constructor({ id, place }: LogsRequest, options: PartOptions) {
    this.#id = id;
    this.#options = options;
    this.#search(place).catch((error: unknown) => this.#fail(error));
  }

  /** Another object is another part. */
  change(): void {}

  close(): void {
    this.#closing.abort(new Error("closed"));
  }

  async #search(place: ObjectPlace): Promise<void> {
    const { cluster } = this.#options;
    const { signal } = this.#closing;
    while (!signal.aborted) {
      const { session } = cluster;
      const { pods } = await findPods(place, cluster);
      for (const run of pods.flatMap(containerRuns)) {
        if (this.#opened.has(run.key) || this.#opened.size >= MAX_RUNS) continue;
        this.#opened.add(run.key);
        this.#read(run, session, place.namespace).catch((error: unknown) => this.#fail(error));
      }
      await delay(session.clock, SEARCH_MS, signal);
    }
  }

  async #read(
    { pod, container, isPrevious }: ContainerRun,
    { calls }: ObjectSession,
    namespace: string | undefined,
  ): Promise<void> {
    const query = queryText({
      container,
      timestamps: true,
      tailLines: TAIL_LINES,
      ...(isPrevious ? { previous: true } : { follow: true }),
    });
    const path = resourcePath(PODS, { namespace, name: pod, subresource: "log" });
    const { signal } = this.#closing;
    try {
      for await (const line of splitLines(await calls.stream(`${path}${query}`, signal))) {
        const end = line.indexOf(" ");
        await this.#add({ time: line.slice(0, end), pod, container, text: line.slice(end + 1) });
      }
    } catch (error) {
      if (!isApiError(error, "BadRequest", "NotFound")) throw error; // Otherwise the log is gone.
    }
  }

  async #add(line: LogLine): Promise<void> {
    this.#waiting.push(line);
    this.#sent ??= this.#send().catch((error: unknown) => this.#fail(error));
    if (this.#waiting.length >= MAX_WAITING) await this.#sent;
  }

  async #send(): Promise<void> {
    const { cluster, send } = this.#options;
    await delay(cluster.session.clock, SEND_MS, this.#closing.signal);
    const lines = this.#waiting;
    this.#waiting = [];
    this.#sent = undefined;
    await send({ kind: "logs", id: this.#id, lines });
  }

  async #fail(error: unknown): Promise<void> {
    if (this.#closing.signal.aborted) return;
    await this.#options.send({ kind: "failed", id: this.#id, message: errorText(error) });
  }
}
