/** Finds the command that the typed words name, and sorts the other words into flags and operands. */
import type { Io } from "@sagong/base/terminal";
import type { Option } from "commander";
import { type Definition, readDefinition, rootDefinition } from "./definitions.ts";

export interface Place {
  readonly definition: Definition;
  readonly operands: readonly string[];
  /** The values of each flag, by its long name. A switch has none. */
  readonly flags: ReadonlyMap<string, readonly string[]>;
  /** The flag whose value is the next word. */
  readonly pending: Option | undefined;
}

export async function readPlace(words: readonly string[], io: Io): Promise<Place> {
  let definition = rootDefinition();
  let operands: string[] = [];
  let pending: Option | undefined;
  const flags = new Map<string, readonly string[]>();
  const record = ({ long = "" }: Option, ...values: readonly string[]): void =>
    void flags.set(long, [...(flags.get(long) ?? []), ...values]);
  for (const word of words) {
    if (pending) {
      record(pending, word);
      pending = undefined;
    } else if (word.startsWith("-")) {
      const { option, value } = readFlag(definition, word);
      if (option) record(option, ...(value === undefined ? [] : [value]));
      // The value of --dry-run and --validate is optional and needs `=`, as in kubectl.
      if (option?.required && value === undefined && !/^--(?:dry-run|validate)$/.test(word))
        pending = option;
    } else {
      operands.push(word);
      if (!definition.commands.some(({ value }) => value === operands.join(" "))) continue;
      definition = await readDefinition([...definition.path, ...operands], io);
      operands = [];
    }
  }
  return { definition, operands, flags, pending };
}

/** Reads `--name`, `--name=value`, `-n`, `-n=value` or `-nvalue`. */
export function readFlag(
  { options }: Definition,
  word: string,
): { readonly option: Option | undefined; readonly value: string | undefined } {
  const [, name, value] =
    /^(--[^=]*)(?:=(.*))?$/s.exec(word) ?? /^(-.)(?:=?(.*))$/s.exec(word) ?? [];
  const option = options.find(
    ({ long, short }) => name !== undefined && [long, short].includes(name),
  );
  return { option, value: word === name ? undefined : value };
}
