/** The values of a program's flags as text, which the component shows at /flagz. */
import type { FlagTexts } from "@sagong/client/controller";
import type { Command as Program } from "commander";
import { defaultValueText } from "./option-description.ts";

/**
 * Call this before the arguments are parsed. The returned function gives each flag's text from the
 * command line, or its default. For a key, the text is the file name, not the file's content.
 */
export function recordFlags(program: Program): () => FlagTexts {
  const given = new Map<string, string>();
  for (const option of program.options) {
    program.on(`option:${option.name()}`, (text?: string | null) =>
      given.set(option.name(), text ?? "true"),
    );
  }
  return () =>
    Object.fromEntries(
      program.options.map((option) => [
        option.name(),
        given.get(option.name()) ?? defaultValueText(option),
      ]),
    );
}
