/**
 * `sagong image unpack`: writes an image's files to a folder, for inspection or for chroot and
 * similar programs.
 */
import type { Command } from "@sagong/base/terminal";
import { hostPlatform, parsePlatform, type Platform, unpackImage } from "@sagong/node/images";
import { toArgumentParser } from "../daemon/registry-flags.ts";
import { findImages, imageSubcommand } from "./run-image-command.ts";

export const unpackCommand: Command = imageSubcommand<{
  readonly platform?: Platform;
  readonly path?: string;
}>({
  name: "unpack",
  about: "Write the files of an image, with all layers combined, to a new or empty folder.",
  examples: ["sagong image unpack nginx:1.27 ./rootfs"],
  declare: (program) =>
    program
      .argument("<name>", "name or ID of the image")
      .argument("<folder>")
      .option(
        "--platform <platform>",
        "platform, such as linux/arm64, if the image has several",
        toArgumentParser(parsePlatform),
      )
      .option("--path <path>", "write only this absolute path of the image, and what is below it"),
  run: async ({ store, io }, [word = "", folder = ""], { platform = hostPlatform(), path }) => {
    const [{ name, target }] = await findImages(store, word);
    const image = await store.openImage(target, platform, name);
    const left = await unpackImage(store, image, folder, { within: path, signal: io.signal });
    const notes = {
      "Files that now belong to you, because only root can set another owner": left.owners,
      "Device files that were skipped, because only root can create them": left.devices,
      "Extended attributes that were skipped, because they need root and setfattr": left.attributes,
    };
    for (const [note, count] of Object.entries(notes)) {
      if (count > 0) io.err(`${note}: ${count}\n`);
    }
  },
});
