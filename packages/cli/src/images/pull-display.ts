/** Progress of a pull. A terminal gets a progress bar. Other outputs get one line per finished layer. */
import { humanBytes } from "@sagong/base";
import type { Activity, Io } from "@sagong/base/terminal";
import { type PullEvent, type PullProgress, shortDigest } from "@sagong/node/images";

const BAR_WIDTH = 20;

export class PullDisplay {
  readonly #io: Pick<Io, "err">;
  readonly #showBar: Activity["update"] | undefined;
  readonly #blobs = new Map<string, PullProgress>();

  constructor(io: Pick<Io, "err">, showBar: Activity["update"] | undefined) {
    this.#io = io;
    this.#showBar = showBar;
  }

  readonly show = (event: PullEvent): void => {
    switch (event.kind) {
      case "resolving":
        return this.#printLine(`Pulling ${event.name} from ${event.host}`);
      case "resolved": {
        for (const blob of event.blobs) this.#blobs.set(blob.digest, blob);
        const missing = event.blobs.reduce(
          (sum, { size, receivedBytes }) => sum + size - receivedBytes,
          0,
        );
        return this.#printLine(
          missing === 0
            ? "All layers are already on this machine"
            : `${humanBytes(missing)} to download`,
        );
      }
      case "progress":
        this.#blobs.set(event.digest, event);
        if (this.#showBar) return this.#showBar(formatProgressBar([...this.#blobs.values()]));
        if (event.receivedBytes === event.size)
          this.#printLine(`${shortDigest(event.digest)}: ${humanBytes(event.size)}`);
        return;
      case "retry":
        return this.#printLine(`${event.reason}; retrying in ${(event.inMs / 1000).toFixed(1)} s`);
      case "next":
        this.#blobs.clear();
        return this.#printLine(`${event.reason}; trying ${event.host}`);
    }
  };

  #printLine(text: string): void {
    this.#io.err(`${text}\n`);
  }
}

function formatProgressBar(blobs: readonly PullProgress[]): string {
  const size = blobs.reduce((sum, blob) => sum + blob.size, 0);
  const received = blobs.reduce((sum, blob) => sum + blob.receivedBytes, 0);
  const full = received >= size ? BAR_WIDTH : Math.round((received / size) * BAR_WIDTH);
  return `${"█".repeat(full)}${"░".repeat(BAR_WIDTH - full)} ${humanBytes(received)} of ${humanBytes(size)}`;
}
