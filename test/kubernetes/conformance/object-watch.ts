/** One watch of the API server: events in order, and waiting for one of them. */
import type { IncomingMessage } from "node:http";
import { createInterface } from "node:readline";
import type { AnyObject } from "./api.ts";

export interface WatchedEvent {
  readonly type: "ADDED" | "BOOKMARK" | "DELETED" | "ERROR" | "MODIFIED";
  readonly object: AnyObject;
}

const WAIT_MS = 30_000;

export class ObjectWatch {
  readonly #response: IncomingMessage;
  readonly #events: WatchedEvent[] = [];
  /** Number of events that were returned or skipped. */
  #seen = 0;
  #wake: () => void = () => undefined;

  constructor(response: IncomingMessage) {
    this.#response = response;
    response.on("error", () => undefined); // close() cuts the connection, which raises an error.
    createInterface({ input: response }).on("line", (line) => {
      this.#events.push(JSON.parse(line) as WatchedEvent); // The server's own format.
      this.#wake();
    });
  }

  /** The next event of this type and name that satisfies `check`. Earlier events are skipped. */
  async next(
    type: WatchedEvent["type"],
    name: string,
    check: (object: AnyObject) => unknown = () => true,
  ): Promise<AnyObject> {
    const limit = AbortSignal.timeout(WAIT_MS);
    for (;;) {
      const event = this.#events[this.#seen];
      if (event === undefined) {
        await new Promise<void>((resolve, reject) => {
          this.#wake = resolve;
          limit.addEventListener("abort", () => {
            const seen = this.#events.map((one) => `${one.type} ${one.object.metadata.name}`);
            reject(new Error(`no ${type} of ${name} after: ${seen.join(", ")}`));
          });
        });
        continue;
      }
      this.#seen++;
      const isWanted = event.type === type && event.object.metadata.name === name;
      if (isWanted && check(event.object) !== false) return event.object;
    }
  }

  close(): void {
    this.#response.destroy();
  }
}
