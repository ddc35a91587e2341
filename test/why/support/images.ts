/** Builds the images of the failures, and pushes them to the registry. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { writeShellRoot } from "@sagong/node/testing";
import { copyPrograms } from "../../support/debian-images.ts";
import { SAGONG } from "../../support/sagong-program.ts";
import { run } from "../../support/tools.ts";
import { retryUntil } from "../../support/until.ts";
import { FOREIGN_IMAGE, IMAGE, SERVE } from "./manifests.ts";

const WAIT_MS = 120_000;
/** The place where an ELF file names its processor, and the number of s390x. */
const [ELF_MACHINE_OFFSET, ELF_S390] = [18, 22];

export async function pushImages(folder: string): Promise<void> {
  const root = join(folder, "shop");
  writeShellRoot(root);
  copyPrograms(root, ["/usr/bin/curl"]);
  writeProgram(join(root, "app/start"), `#!/bin/sh\n${SERVE}\n`);
  writeProgram(
    join(root, "app/develop"),
    `#!/bin/sh\n${SERVE.replace("8080", "127.0.0.1:8080")}\n`,
  );
  for (const name of ["index.html", "health"]) writeProgram(join(root, "www", name), "ok\n");
  await push(folder, root, IMAGE, ["--cmd=/app/start"]);

  const foreign = readFileSync(join(root, "bin/busybox"));
  foreign.writeUInt16LE(ELF_S390, ELF_MACHINE_OFFSET);
  writeProgram(join(folder, "foreign/shop"), foreign);
  await push(folder, join(folder, "foreign"), FOREIGN_IMAGE, [
    "--cmd=/shop",
    "--platform=linux/s390x",
  ]);
}

function writeProgram(path: string, content: string | Buffer): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content, { mode: 0o755 });
}

async function push(folder: string, root: string, image: string, flags: readonly string[]) {
  const runImageCommand = async (...words: readonly string[]): Promise<void> => {
    const command = [SAGONG, "image", ...words, `--store=${folder}/built`];
    const { code, stderr } = await run(process.execPath, command);
    if (code !== 0) throw new Error(stderr);
  };
  await runImageCommand("build-from-folder", root, image, ...flags);
  await retryUntil(`the registry has ${image}`, WAIT_MS, () => runImageCommand("push", image));
}
