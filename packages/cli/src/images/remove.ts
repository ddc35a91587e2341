/** `sagong image rm` and `prune`. */
import { parseQuantity, toWholeUnits } from "@sagong/api/meta";
import { humanBytes } from "@sagong/base";
import type { Command } from "@sagong/base/terminal";
import { familiarName, type NamedImage } from "@sagong/node/images";
import { InvalidArgumentError } from "commander";
import { findImages, imageSubcommand } from "./run-image-command.ts";

export const removeCommand: Command = imageSubcommand({
  name: "rm",
  about:
    "Remove images. A name removes only that name, an ID removes all names of the image. The files are deleted with the last name.",
  examples: ["sagong image rm nginx:1.27", "sagong image rm 3f4a1b2c9d0e"],
  declare: (program) => program.argument("<name...>", "names or IDs of images"),
  run: async ({ store, io }, words) => {
    const named: NamedImage[] = [];
    for (const word of words) named.push(...(await findImages(store, word)));
    const names = new Set(named.map(({ name }) => name));
    const others = (await store.list()).filter(({ name }) => !names.has(name));
    const tagged = new Set(
      others.filter(({ name }) => !name.includes("@")).map(({ target }) => target.digest),
    );
    // A pull also creates a name by digest. That name is removed together with the last tag.
    const left = others.filter(
      ({ name, target }) =>
        name.includes("@") &&
        !tagged.has(target.digest) &&
        named.some((image) => image.target.digest === target.digest),
    );
    await store.removeNames([...names, ...left.map(({ name }) => name)]);
    const { freedBytes } = await store.collectGarbage();
    for (const name of names) io.out(`Removed ${familiarName(name)}\n`);
    io.out(`Freed ${humanBytes(freedBytes)}\n`);
  },
});

export const pruneCommand: Command = imageSubcommand<{ readonly keep: number }>({
  name: "prune",
  about: "Remove the least recently used images until the others fit into a size.",
  examples: ["sagong image prune --keep 10Gi", "sagong image prune --keep 0"],
  declare: (program) =>
    program.requiredOption(
      "--keep <size>",
      "maximum size of the remaining images, such as 500Mi or 10Gi; 0: remove all",
      parseByteSize,
    ),
  run: async ({ store, io }, _, { keep }) => {
    const { names, freedBytes } = await store.collectGarbage({ bytesMax: keep });
    for (const name of names) io.out(`Removed ${familiarName(name)}\n`);
    io.out(`Freed ${humanBytes(freedBytes)}\n`);
  },
});

/** Parses a size in Kubernetes' format. */
function parseByteSize(text: string): number {
  if (parseQuantity(text) !== undefined && toWholeUnits(text) >= 0) return toWholeUnits(text);
  throw new InvalidArgumentError("Expected a size such as 500Mi or 10Gi.");
}
