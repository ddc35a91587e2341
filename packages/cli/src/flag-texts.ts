/** Texts of a program's flags, which the component shows at /flagz. */
import type { FlagTexts } from "@sagong/client/controller";
import type { Command as Program } from "commander";
import { defaultValueText } from "./option-description.js";

/**
 * Call this before the arguments are parsed. The returned function gives each flag's text on the
 * command line, or its default. For a key it is the name of the file, not its content.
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
