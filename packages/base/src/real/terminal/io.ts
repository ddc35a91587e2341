/**
 * The environment of a command. A command is `(args, io) => exit code` and uses neither `process`
 * nor the console, so that tests can run it and read its output.
 */
import type { EscapeExemption } from "./escaped-output.ts";
import type { StatusLine } from "./status-line.ts";
import type { Style } from "./style.ts";

export interface Io {
  /** Command that starts this program again: node and the path of its script. */
  readonly program: readonly [string, ...string[]];
  /** Prints results. Control characters are escaped, unless the text has an exemption. */
  readonly out: (text: string, exemption?: EscapeExemption) => void;
  /** Prints bytes that are not necessarily text. Default: decode them and use `out`. */
  readonly outBytes?: (bytes: Uint8Array, exemption?: EscapeExemption) => void;
  /** Prints errors, progress and logs, escaped like `out`. */
  readonly err: (text: string, exemption?: EscapeExemption) => void;
  /** Styles for `out`; undefined without colours. Read it with `styleOf(io)`. */
  readonly style?: Style | undefined;
  /** Styles for `err`; undefined without colours. Read it with `errStyleOf(io)`. */
  readonly errStyle?: Style | undefined;
  /** Shows progress in a terminal; see `withActivity`. */
  readonly statusLine?: StatusLine | undefined;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly stdin: AsyncIterable<Uint8Array>;
  /** Whether `out` is a terminal. */
  readonly isTerminal: boolean;
  /** Whether `err` is a terminal. */
  readonly isErrTerminal?: boolean;
  /** Width of the terminal in columns; undefined without a terminal. */
  readonly columns: number | undefined;
  /** Controls the terminal of `stdin`; undefined if it is not a terminal. */
  readonly terminal?: TerminalControl | undefined;
  /**
   * Aborted by SIGINT, SIGTERM and SIGHUP. Long-running commands then stop gracefully and return.
   */
  readonly signal: AbortSignal;
}

/** Control of the user's terminal, for commands that connect it with another program. */
export interface TerminalControl {
  /** In raw mode every key is input, including Ctrl-C, and typed text is not shown. */
  setRaw(isRaw: boolean): void;
  /** Calls `listener` immediately and after every change of the size. */
  onSize(listener: (size: { readonly columns: number; readonly rows: number }) => void): void;
}

/** A command. `args` are the words after its name. */
export type Command = (args: readonly string[], io: Io) => Promise<number>;

/** Exit codes with Unix conventions: 2 means an invalid command line. */
export const EXIT_OK = 0;
export const EXIT_FAILURE = 1;
export const EXIT_USAGE = 2;
/** The command has worked, and reports a problem in the cluster. */
export const EXIT_PROBLEM = 3;
/** The machine was removed from its cluster. A service must not start it again. */
export const EXIT_REMOVED = 3;

/** The exit code that shells report for a program ended by SIGINT. */
export const EXIT_INTERRUPTED = 130;
