/**
 * The folder with everything that a test machine gets from the clone. All users can read it:
 *
 *   bin/                  sagong, kubectl and Node
 *   sagong/               the bundled package with its dependencies
 *   recent-runc/          runc with its libraries
 *   registry/             the data of `sagong registry`, with the image
 */
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { missingForImages, writeShellRoot } from "@sagong/node/testing";
import { hasMachines, Machine } from "../support/machines.ts";
import { repositoryRoot } from "../support/repository-root.ts";
import { findTool } from "../support/tools.ts";
import { IMAGE_PATH, MARKER, PAGE, REGISTRY_PORT, startRegistry } from "./outside.ts";
import { Shell } from "./shell.ts";

const TOOLS = `${repositoryRoot()}/.tools`;
const RUNC = "recent-runc";

/** Whether this machine can run the matrix. Prints what is missing, or throws in CI. */
export function canRunMatrix(): boolean {
  if (!hasMachines() || !findTool("kubectl") || !findTool("wirefilter")) return false;
  const missing =
    missingForImages(process.env) ?? (existsSync(`${TOOLS}/${RUNC}`) ? undefined : RUNC);
  if (missing === undefined) return true;
  if (process.env["CI"] === "true")
    throw new Error(`${missing} is not installed: run node scripts/install-tools.mjs`);
  console.log(`skipped: needs ${missing}`);
  return false;
}

/** Returns a new folder, which the caller removes. */
export async function makeKit(): Promise<string> {
  const kit = mkdtempSync(`${tmpdir()}/sagong-matrix-`);
  try {
    chmodSync(kit, 0o755);
    await addPrograms(kit);
    await addImage(kit);
    return kit;
  } catch (error) {
    rmSync(kit, { recursive: true });
    throw error;
  }
}

async function addPrograms(kit: string): Promise<void> {
  const here = new Shell([]).withVariables({
    KIT: kit,
    CLONE: repositoryRoot(),
    NODE: process.execPath,
  });
  mkdirSync(`${kit}/bin`);
  const copies = [
    [findTool("kubectl") ?? "", "bin/kubectl"],
    [process.execPath, "bin/node"],
    [`${TOOLS}/${RUNC}`, RUNC],
  ] as const;
  for (const [from = "", to = ""] of copies) {
    // Hard links cost no time or space, but do not work across disks.
    await here
      .withVariables({ FROM: from, TO: `${kit}/${to}` })
      .runOrThrow('cp -aHT --link "$FROM" "$TO" || cp -aHT "$FROM" "$TO"');
  }
  await here.runOrThrow('"$NODE" "$CLONE/scripts/build/write-package.mjs" "$KIT/sagong"');
  symlinkSync("../sagong/bin/sagong.mjs", `${kit}/bin/sagong`);
}

async function addImage(kit: string): Promise<void> {
  const files = `${kit}/image/files`;
  writeShellRoot(files);
  writeFileSync(`${files}/home/web/index.html`, PAGE);
  writeFileSync(`${files}/private`, `${MARKER}-image`);
  const machine = await Machine.open("builder", { hasOwnProcesses: true });
  try {
    await startRegistry(machine, kit);
    const sagong = `${process.execPath} ${kit}/bin/sagong`;
    const image = `localhost:${REGISTRY_PORT}/${IMAGE_PATH} --store ${kit}/image/store`;
    await machine.runOrThrow(
      `${sagong} image build-from-folder ${files} ${image} --entrypoint 'httpd -f -h /home/web' && ${sagong} image push ${image}`,
    );
  } finally {
    await machine.close();
    rmSync(`${kit}/image`, { recursive: true });
  }
}
