/** Prints the lines of all services in one stream, each with the name of its service. */
import { EXEMPT, type Io, wantsColour } from "@sagong/base/terminal";

const ESCAPE = "\u001b[";
/** Colours of the terminal's own palette that are readable on light and dark backgrounds. */
const COLOURS = [36, 33, 32, 35, 34, 96, 93, 92, 95, 94];

export class AppLog {
  readonly #io: Pick<Io, "out" | "env" | "isTerminal">;
  readonly #names = new Map<string, number>();

  constructor(io: Pick<Io, "out" | "env" | "isTerminal">) {
    this.#io = io;
  }

  /** Prints a line without the name of its service. */
  printPlain(line: string): void {
    this.#io.out(`${line}\n`, EXEMPT.log);
  }

  /** Reserves a colour and room for the names. */
  add(names: readonly string[]): void {
    for (const name of names) if (!this.#names.has(name)) this.#names.set(name, this.#names.size);
  }

  show(name: string, line: string): void {
    const { out, env, isTerminal } = this.#io;
    const width = Math.max(...[...this.#names.keys()].map(({ length }) => length), name.length);
    const start = `${name.padEnd(width)} |`;
    const isColoured = wantsColour(isTerminal, env);
    const colour = COLOURS[(this.#names.get(name) ?? 0) % COLOURS.length];
    // The line keeps its own colours. Other sequences could erase or forge the lines of other services.
    out(
      `${isColoured ? `${ESCAPE}${colour}m${start}${ESCAPE}0m` : start} ${line}\n`,
      EXEMPT.colours,
    );
  }
}
