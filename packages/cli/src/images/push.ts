/** The command `sagong image push`. */
import { humanBytes } from "@sagong/base";
import type { Command } from "@sagong/base/terminal";
import { pushImage, shortDigest } from "@sagong/node/images";
import { addAccessFlags, registryAccess, type RegistryFlags } from "../daemon/registry-flags.ts";
import { findImages, imageSubcommand } from "./run-image-command.ts";

export const pushCommand: Command = imageSubcommand<Omit<RegistryFlags, "mirror">>({
  name: "push",
  about: "Upload images to the registries in their names.",
  examples: ["sagong image push localhost:5000/web:1"],
  declare: (program) => addAccessFlags(program.argument("<name...>")),
  run: async ({ store, clock, random, io }, words, flags) => {
    const access = await registryAccess({ ...flags, mirror: [] }, io);
    for (const word of words) {
      const [image] = await findImages(store, word);
      await pushImage(store, image, {
        ...access,
        clock,
        random,
        signal: io.signal,
        onRetry: ({ message }, inMs) =>
          io.err(`${message}; retrying in ${(inMs / 1000).toFixed(1)} s\n`),
        onBlob: ({ digest, size }, isThere) =>
          io.err(`${shortDigest(digest)}: ${isThere ? "already exists" : humanBytes(size)}\n`),
      });
      io.out(`${image.name}\n${image.target.digest}\n`);
    }
  },
});
