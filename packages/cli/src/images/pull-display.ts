/**
 * Progress of a pull. A terminal gets one progress bar per layer, which is updated in place. Other
 * outputs get one line per finished layer.
 */
import { type Clock, escapeLine, escapeText } from "@sagong/base";
import { type PullEvent, type PullProgress, shortDigest } from "@sagong/node/images";
import { EXEMPT } from "../escaped-output.js";
import { humanBytes } from "../kv/text/human-bytes.js";
import type { Io } from "../terminal.js";

const ESCAPE = "\u001b[";
/** Fast enough for the eye, and slow enough for slow terminals. */
const REDRAW_MS = 100;
const BAR_WIDTH = 30;

export class PullDisplay {
  readonly #io: Io;
  readonly #clock: Clock;
  readonly #blobs = new Map<string, PullProgress>();
  #drawnLines = 0;
  #drawnMs = -Infinity;

  constructor(io: Io, clock: Clock) {
    this.#io = io;
    this.#clock = clock;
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
        if (this.#io.isTerminal) return this.#draw(false);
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

  end(): void {
    if (this.#io.isTerminal) this.#draw(true);
  }

  /** Prints a line above the progress bars, which are then drawn again. */
  #printLine(text: string): void {
    const up = this.#drawnLines > 0 ? `${ESCAPE}${this.#drawnLines}A${ESCAPE}J` : "";
    this.#drawnLines = 0;
    this.#io.err(`${up}${escapeText(text)}\n`, EXEMPT.control);
  }

  #draw(isLast: boolean): void {
    const nowMs = this.#clock.monotonicMs();
    if (!isLast && nowMs - this.#drawnMs < REDRAW_MS) return;
    this.#drawnMs = nowMs;
    const lines = [...this.#blobs.values()].map((blob) =>
      formatProgressBar(blob, this.#io.columns ?? 80),
    );
    const up = this.#drawnLines > 0 ? `${ESCAPE}${this.#drawnLines}A` : "";
    this.#io.err(
      `${up}${lines.map((line) => `${escapeLine(line)}${ESCAPE}K\n`).join("")}`,
      EXEMPT.control,
    );
    this.#drawnLines = lines.length;
  }
}

/** A progress bar, never wider than the terminal: a wrapped line could not be erased. */
function formatProgressBar({ digest, receivedBytes, size }: PullProgress, columns: number): string {
  const share = size === 0 ? 1 : receivedBytes / size;
  const full = Math.round(share * BAR_WIDTH);
  const bar = `${"█".repeat(full)}${"░".repeat(BAR_WIDTH - full)}`;
  return `${shortDigest(digest)} ${bar} ${humanBytes(receivedBytes)} of ${humanBytes(size)}`.slice(
    0,
    columns - 1,
  );
}
