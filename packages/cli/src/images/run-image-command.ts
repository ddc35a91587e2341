/** Common code of the `sagong image` commands: arguments, the image store, and errors as one sentence. */
import { type Clock, errorText, type Random } from "@sagong/base";
import { type Command, EXIT_FAILURE, EXIT_OK, type Io, printError } from "@sagong/base/terminal";
import {
  defaultStoreFolder,
  ImageError,
  ImageStore,
  type NamedImage,
  parseImageReference,
  referenceText,
} from "@sagong/node/images";
import type { Command as Program } from "commander";
import { createProgram, parseArguments } from "../command-line.ts";
import { createDaemonDependencies } from "../daemon/run-daemon.ts";

export interface ImageSession {
  readonly store: ImageStore;
  readonly io: Io;
  readonly clock: Clock;
  readonly random: Random;
}

export interface ImageCommand<Flags> {
  /** Command name: `sagong image <name>`. */
  readonly name: string;
  readonly about: string;
  readonly examples: readonly string[];
  /** Adds arguments and flags. */
  readonly declare: (program: Program) => Program;
  /** Returns an exit code if the code comes from another program. */
  readonly run: (
    session: ImageSession,
    words: readonly string[],
    flags: Flags,
  ) => Promise<number | void>;
}

export function imageSubcommand<Flags extends object>({
  name,
  about,
  examples,
  declare,
  run,
}: ImageCommand<Flags>): Command {
  return async (args, io) => {
    const program = declare(createProgram(`sagong image ${name}`, io).description(about))
      .option("--store <folder>", "folder for images", defaultStoreFolder(io.env))
      .addHelpText("after", `\nExamples:\n${examples.map((line) => `  ${line}`).join("\n")}`);
    const exit = parseArguments(program, args);
    if (exit !== undefined) return exit;
    const flags = program.opts<Flags & { readonly store: string }>();
    try {
      const { clock, random } = createDaemonDependencies("error", io);
      const store = await ImageStore.open(flags.store, clock);
      return (await run({ store, io, clock, random }, program.args, flags)) ?? EXIT_OK;
    } catch (error) {
      if (io.signal.aborted) printError(io, `sagong image ${name}: interrupted`);
      else printError(io, `sagong image ${name}: ${errorText(error)}`);
      return EXIT_FAILURE;
    }
  };
}

const SHORTEST_ID = 6;

/**
 * Finds images by name or by the beginning of an id. Several results are possible, because one
 * image may have several names.
 */
export async function findImages(
  store: ImageStore,
  word: string,
): Promise<readonly [NamedImage, ...NamedImage[]]> {
  const images = await store.list();
  const named = word.startsWith("sha256:") ? undefined : nameOrUndefined(word);
  const [byName] = images.filter(({ name }) => name === named);
  if (byName) return [byName];
  const id = word.replace(/^sha256:/, "");
  const isId = /^[a-f\d]+$/.test(id) && id.length >= SHORTEST_ID;
  const found = isId ? images.filter(({ target }) => target.digest.startsWith(`sha256:${id}`)) : [];
  const [first, ...others] = found;
  if (first && others.every(({ target }) => target.digest === first.target.digest)) {
    return [first, ...others];
  }
  if (first)
    throw new ImageError("invalid", `The ID ${id} is ambiguous: several images begin with it`);
  throw new ImageError(
    "not-found",
    `There is no image ${word} on this machine (see sagong image ls)`,
  );
}

/** The normalized image name; undefined if `word` can only be an id. */
function nameOrUndefined(word: string): string | undefined {
  try {
    return referenceText(parseImageReference(word));
  } catch (error) {
    if (/^[a-f\d]+$/.test(word)) return undefined;
    throw error;
  }
}
