/** A machine with only busybox and the libraries that every Linux with glibc has. It has no Node. */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { missingForImages, writeShellRoot } from "@sagong/node/testing";
import { findArchiveNode } from "../../support/archive-node.ts";
import { copyPrograms } from "../../support/debian-images.ts";
import { type Outcome, run } from "../../support/tools.ts";

const ENTER = `ip link set lo up && mount --bind "$0" "$0" && mount -t proc proc "$0/proc" &&
  mount --rbind /dev "$0/dev" && exec chroot "$0" /bin/env -i PATH=/usr/local/bin:/bin HOME=/root sh -ec "$1"`;

/** Whether bare roots can be created. Throws in CI, where that must be possible. */
export function hasBareRoots(): boolean {
  const missing = missingForImages(process.env);
  if (missing !== undefined) console.log(`skipped: needs ${missing}`);
  return missing === undefined;
}

export class BareRoot {
  readonly folder: string;

  constructor(folder: string) {
    this.folder = folder;
    writeShellRoot(folder);
    const node = findArchiveNode();
    copyPrograms(folder, [node]);
    rmSync(join(folder, node));
    for (const name of ["dev", "proc", "root"]) mkdirSync(join(folder, name), { recursive: true });
    writeFileSync(join(folder, "etc/hosts"), "127.0.0.1 localhost\n");
  }

  /** Runs a script to its first error, with a network of its own. All its processes end with it. */
  run(script: string, timeoutMs: number): Promise<Outcome> {
    const alone = ["--net", "--mount", "--pid", "--fork", "--kill-child"];
    return run("unshare", [...alone, "sh", "-c", ENTER, this.folder, script], { timeoutMs });
  }
}
