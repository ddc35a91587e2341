/** Adds styles to a help text that is already laid out. Pure. */
import type { Style } from "@sagong/base/terminal";

const HEADING = /^(?:Usage:|[A-Z][^.:]*:$)/;
/** A command, a flag or an example, up to the gap before its description. */
const TERM = /^( {2})(\S.*?)(?= {2}|$)/;
const DEFAULTS = /\((?:default|choices): .*\)$/;

export function styleHelp(text: string, { command, dim, strong }: Style): string {
  const styleLine = (line: string): string =>
    line
      .replace(HEADING, strong)
      .replace(TERM, (all, indent: string, term: string) =>
        all.length < line.length || /^-|sagong /.test(term) ? indent + command(term) : all,
      )
      .replace(DEFAULTS, dim);
  return text.split("\n").map(styleLine).join("\n");
}
