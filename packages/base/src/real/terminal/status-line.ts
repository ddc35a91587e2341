/**
 * The last line of a terminal, which shows what a command is waiting for. The line is erased before
 * any other output, and never drawn over a question or an unfinished line.
 */
import { type Clock, escapeLine } from "@sagong/base";
import { renderStyles, type Style, withoutStyles } from "./style.ts";

/** Work that the status line shows. Of several, it shows the newest. */
export interface Activity {
  /** Sets the text after the title, such as the last line of a build. */
  readonly update: (detail: string) => void;
  readonly end: () => void;
}

export interface StatusScreen {
  /** Writes to the terminal without escaping. */
  readonly write: (text: string) => void;
  /** Undefined while the process is a background job, whose terminal belongs to the shell. */
  readonly columns: () => number | undefined;
  readonly style: Style;
}

interface RunningActivity {
  readonly title: string;
  readonly startMs: number;
  detail: string;
}

/** Quicker work shows no line. */
const DELAY_MS = 500;
const FRAME_MS = 100;
const FRAMES = "⠋⠙⠹⠸⠼⠴⠦⠧⠇⠏";
const ERASE = "\r\u001b[K";
/** Room for the `^C` that a terminal echoes. A line that has wrapped cannot be erased. */
const SPARE_COLUMNS = 3;
const LINE_FEED = 10;

export class StatusLine {
  readonly #screen: StatusScreen;
  readonly #clock: Clock;
  #activities: readonly RunningActivity[] = [];
  #isTicking = false;
  #isDrawn = false;
  #isLineOpen = false;
  #holds = 0;

  constructor(screen: StatusScreen, clock: Clock) {
    this.#screen = screen;
    this.#clock = clock;
  }

  begin(title: string): Activity {
    const activity = { title, startMs: this.#clock.monotonicMs(), detail: "" };
    this.#activities = [...this.#activities, activity];
    if (!this.#isTicking) this.#tick();
    return {
      update: (detail) => void (activity.detail = detail),
      end: () => {
        this.#activities = this.#activities.filter((one) => one !== activity);
        this.erase();
      },
    };
  }

  /** Hides the line while `work` may ask the user something. The answer ends the question's line. */
  async hold<T>(work: () => Promise<T>): Promise<T> {
    this.#holds++;
    this.erase();
    try {
      return await work();
    } finally {
      this.#holds--;
      this.#isLineOpen = false;
    }
  }

  /** Must be called before other output goes to the terminal. */
  makeRoomFor(chunk: string | Uint8Array): void {
    if (chunk.length === 0) return;
    this.erase();
    this.#isLineOpen = chunk.at(-1) !== "\n" && chunk.at(-1) !== LINE_FEED;
  }

  erase(): void {
    if (this.#isDrawn) this.#screen.write(ERASE);
    this.#isDrawn = false;
  }

  readonly #tick = (): void => {
    this.#isTicking = this.#activities.length > 0;
    if (this.#isTicking) this.#clock.schedule(FRAME_MS, this.#tick);
    const nowMs = this.#clock.monotonicMs();
    const shown = this.#activities.findLast(({ startMs }) => nowMs - startMs >= DELAY_MS);
    if (!shown || this.#holds > 0 || this.#isLineOpen) return;
    const columns = this.#screen.columns();
    this.#isDrawn = columns !== undefined;
    if (columns === undefined) return;
    const line = statusText(shown, nowMs - shown.startMs, columns, this.#screen.style);
    // Erasing after the text does not flicker.
    this.#screen.write(`\r${renderStyles(line)}\u001b[K`);
  };
}

interface WithStatusLine {
  readonly statusLine?: StatusLine | undefined;
}

/** Shows `title` while `work` runs. Shows nothing without a terminal. */
export async function withActivity<T>(
  { statusLine }: WithStatusLine,
  title: string,
  work: (update: Activity["update"]) => Promise<T>,
): Promise<T> {
  const activity = statusLine?.begin(title);
  try {
    return await work((detail) => activity?.update(detail));
  } finally {
    activity?.end();
  }
}

/** Runs another program that may ask for a password on the terminal. */
export function withTerminal<T>(
  { statusLine }: WithStatusLine,
  work: () => Promise<T>,
): Promise<T> {
  return statusLine ? statusLine.hold(work) : work();
}

function statusText(
  { title, detail }: RunningActivity,
  elapsedMs: number,
  columns: number,
  { command, dim }: Style,
): string {
  const frame = FRAMES.charAt(Math.floor(elapsedMs / FRAME_MS) % FRAMES.length);
  const seconds = ` ${Math.floor(elapsedMs / 1_000)} s`;
  const room = columns - SPARE_COLUMNS - `${frame} `.length;
  if (room <= seconds.length) return command(frame);
  const head = cutToWidth(title, room - seconds.length);
  const rest = detail === "" ? "" : `  ${detail}`;
  const tail = cutToWidth(rest, room - seconds.length - widthOf(head));
  return `${command(frame)} ${head}${dim(seconds + tail)}`;
}

function cutToWidth(untrusted: string, columns: number): string {
  const text = escapeLine(withoutStyles(untrusted).replaceAll("\t", " "));
  if (widthOf(text) <= columns) return text;
  let kept = "";
  for (const character of text) {
    if (widthOf(`${kept}${character}…`) > columns) break;
    kept += character;
  }
  return columns < 1 ? "" : `${kept}…`;
}

/** An upper bound: every character from U+1100 on counts as wide, except punctuation and bars. */
function widthOf(text: string): number {
  return text.replaceAll(/[^\0-\u10ff\u2010-\u2027\u2500-\u259f]/gu, "__").length;
}
