/**
 * `sagong image load` and `save`: images as archives that docker, podman, skopeo and ctr can also
 * read and write.
 */
import { createReadStream, createWriteStream } from "node:fs";
import { rename, rm } from "node:fs/promises";
import { pipeline } from "node:stream/promises";
import { type Command, EXEMPT } from "@sagong/base/terminal";
import {
  familiarName,
  ImageError,
  loadArchive,
  type NamedImage,
  saveArchive,
} from "@sagong/node/images";
import { findImages, imageSubcommand } from "./run-image-command.ts";

const READ_BYTES = 1024 * 1024;

export const loadCommand: Command = imageSubcommand<{
  readonly input?: string;
  readonly name?: string;
}>({
  name: "load",
  about:
    "Load images from an archive of docker save, podman save, skopeo, ctr image export or sagong image save.",
  examples: ["sagong image load web.tar", "docker save web:1 | sagong image load"],
  declare: (program) =>
    program
      .argument("[file]", "archive, compressed or not (default: standard input)")
      .option("-i, --input <file>", "archive to load, same as [file]")
      .option("--name <name>", "name for the image, instead of the one in the archive"),
  run: async ({ store, io }, [file], { input = file, name }) => {
    const archive = input === undefined || input === "-" ? io.stdin : readFrom(input);
    for (const image of await loadArchive(store, archive, { name, signal: io.signal })) {
      io.out(`Loaded image: ${familiarName(image.name)}\n`);
    }
  },
});

export const saveCommand: Command = imageSubcommand<{ readonly output?: string }>({
  name: "save",
  about: "Save images to an archive.",
  examples: ["sagong image save -o web.tar web:1", "sagong image save web:1 | docker load"],
  declare: (program) =>
    program
      .argument("<name...>", "names or IDs of images")
      .option("-o, --output <file>", "file for the archive (default: standard output)"),
  run: async ({ store, io }, words, { output }) => {
    const images: NamedImage[] = [];
    for (const word of words) images.push((await findImages(store, word))[0]);
    const archive = saveArchive(store, images);
    if (output !== undefined && output !== "-") return saveTo(output, archive);
    if (io.isTerminal || !io.outBytes) {
      throw new ImageError(
        "invalid",
        "Cannot write an archive to a terminal: choose a file with --output",
      );
    }
    for await (const bytes of archive) io.outBytes(bytes, EXEMPT.data);
  },
});

/** Opens the file on the first read. If it were opened earlier, the error of a missing file would be lost. */
async function* readFrom(path: string): AsyncGenerator<Uint8Array, void, undefined> {
  yield* createReadStream(path, { highWaterMark: READ_BYTES }) as AsyncIterable<Uint8Array>;
}

/** Writes the complete file or nothing. */
async function saveTo(path: string, archive: AsyncIterable<Uint8Array>): Promise<void> {
  const half = `${path}.part`;
  try {
    await pipeline(archive, createWriteStream(half, { mode: 0o600 }));
    await rename(half, path);
  } finally {
    await rm(half, { force: true });
  }
}
