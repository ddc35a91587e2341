/**
 * The output of all commands. Text is escaped by default, also in pipes, because CI logs render
 * escape sequences. JSON and YAML need no exemption: escapes do not change their meaning.
 */
import { escapeKeepingColours, escapeText } from "@sagong/base";
import { renderStyles, withoutStyles } from "./style.ts";

type EscapeMode = "escaped" | "coloured" | "exact";

const ESCAPES: Readonly<Record<EscapeMode, (text: string) => string>> = {
  escaped: escapeText,
  coloured: escapeKeepingColours,
  exact: (text) => text,
};

/** Lets text pass with less escaping. */
export interface EscapeExemption {
  readonly terminal: EscapeMode;
  readonly pipe: EscapeMode;
}

/** All exemptions. `test/tidy.test.ts` lists the files that may use them, each with a reason. */
export const EXEMPT: Readonly<Record<"data" | "log" | "colours" | "control", EscapeExemption>> = {
  /** Values that programs read. */
  data: { terminal: "escaped", pipe: "exact" },
  /** Output of a container, which programs and people read. */
  log: { terminal: "coloured", pipe: "exact" },
  /** Reports with colours. */
  colours: { terminal: "coloured", pipe: "coloured" },
  /** Our own cursor movements, and programs that the user hands the terminal to. */
  control: { terminal: "exact", pipe: "exact" },
};

export interface OutputStream {
  readonly write: (chunk: string | Uint8Array) => void;
  readonly isTerminal: boolean;
  /** Whether styles are printed as colours. By default they are dropped. */
  readonly hasColour?: boolean;
}

export interface EscapedOutput {
  readonly text: (text: string, exemption?: EscapeExemption) => void;
  readonly bytes: (bytes: Uint8Array, exemption?: EscapeExemption) => void;
}

export function escapedOutput({ write, isTerminal, hasColour }: OutputStream): EscapedOutput {
  const decoder = new TextDecoder("utf-8", { ignoreBOM: true });
  const treatmentOf = (exemption: EscapeExemption | undefined): EscapeMode =>
    exemption?.[isTerminal ? "terminal" : "pipe"] ?? "escaped";
  const text: EscapedOutput["text"] = (chunk, exemption) => {
    const treatment = treatmentOf(exemption);
    const escaped = ESCAPES[treatment](chunk);
    write(hasColour ? renderStyles(escaped) : withoutStyles(escaped));
  };
  return {
    text,
    bytes: (chunk, exemption) => {
      if (treatmentOf(exemption) === "exact") write(chunk);
      else text(decoder.decode(chunk, { stream: true }), exemption);
    },
  };
}
