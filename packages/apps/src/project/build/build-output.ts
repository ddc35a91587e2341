/** Collects a builder's output, masks secret values in it, and reports the build steps. Pure. */
import { stripVTControlCharacters } from "node:util";

/** Number of lines that an error shows. */
const LINES_MAX = 200;
const LINE_LENGTH_MAX = 64 * 1024;
const STEP_LENGTH_MAX = 100;
/** Leaves room for the output of the step. */
const LATEST_STEP_LENGTH_MAX = 32;
/** Masking a shorter text would damage the output, and hide nothing of value. */
const SECRET_LENGTH_MIN = 3;
/** `[1/2] STEP 2/5: RUN make` of buildah, `#7 [build 2/5] RUN make` of BuildKit, or Docker's old form. */
const STEP =
  /^(?:(?:\[\d+\/\d+\] )?STEP (\d+\/\d+):|#\d+ \[(?:\S+ +)? *(\d+\/\d+)\]|Step (\d+\/\d+) :) (.*)/;

export class BuildOutput {
  readonly #secrets: readonly string[];
  readonly #onStep: (step: string) => void;
  readonly #lines: string[] = [];
  /** BuildKit repeats the title of a step whenever it continues the step's output. */
  readonly #steps = new Set<string>();
  #rest = "";
  #step = "";
  #output = "";

  constructor(secrets: readonly string[], onStep: (step: string) => void) {
    this.#secrets = secrets
      .flatMap((secret) => secret.split("\n"))
      .map((line) => line.trim())
      .filter((line) => line.length >= SECRET_LENGTH_MIN)
      .toSorted((a, b) => b.length - a.length);
    this.#onStep = onStep;
  }

  /** The last lines. */
  get text(): string {
    return [...this.#lines, this.mask(this.#rest)].join("\n").trimEnd();
  }

  /** The current step, and the last complete line of its output. */
  get latest(): string {
    return [this.#step, this.#output].filter((part) => part !== "").join(" › ");
  }

  readonly add = (text: string): void => {
    const lines = (this.#rest + text).split("\n");
    this.#rest = (lines.pop() ?? "").slice(-LINE_LENGTH_MAX);
    for (const line of lines) this.#addLine(this.mask(line));
  };

  mask(text: string): string {
    const plain = stripVTControlCharacters(text).replaceAll(/(?<=:\/\/)[^\s/@]+@/g, "***@");
    return this.#secrets.reduce((masked, secret) => masked.replaceAll(secret, "***"), plain);
  }

  #addLine(line: string): void {
    if (this.#lines.push(line) > LINES_MAX) this.#lines.shift();
    const found = STEP.exec(line);
    // A progress bar overwrites its line after a carriage return.
    const shown = line.trimEnd().split("\r").at(-1)?.trim().slice(0, STEP_LENGTH_MAX) ?? "";
    if (!found && shown !== "") this.#output = shown;
    if (!found || this.#steps.has(line)) return;
    this.#steps.add(line);
    const step = `${found[1] ?? found[2] ?? found[3]} ${found[4]}`.trimEnd();
    [this.#step, this.#output] = [step.slice(0, LATEST_STEP_LENGTH_MAX), ""];
    this.#onStep(step.length > STEP_LENGTH_MAX ? `${step.slice(0, STEP_LENGTH_MAX)}…` : step);
  }
}
