/** An image with this machine's busybox: a shell and the tools that tests need. */
import { chmodSync, copyFileSync, mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { whyOciUnavailable } from "../requirements.ts";
import { findTool } from "../runc.ts";

/**
 * Returns the reason why this machine cannot run such an image, for skipping tests. Throws in CI,
 * where nothing may be missing.
 */
export function missingForImages(
  env: Readonly<Record<string, string | undefined>>,
): string | undefined {
  const found =
    findStaticBusybox() === undefined ? "a static busybox (Debian: busybox-static)" : undefined;
  const missing = whyOciUnavailable() ?? found;
  if (missing !== undefined && env["CI"] === "true") {
    throw new Error(`Cannot run all tests: ${missing}: run node scripts/install-tools.mjs`);
  }
  return missing;
}

/** Returns undefined if there is no statically linked busybox. */
function findStaticBusybox(): string | undefined {
  return ["/bin/busybox", findTool("busybox")].find((path) => path !== undefined && isStatic(path));
}

/** Writes the files of the image's root to `folder`. */
export function writeShellRoot(folder: string): void {
  const busybox = findStaticBusybox();
  if (busybox === undefined) throw new Error("There is no static busybox (Debian: busybox-static)");
  for (const name of ["bin", "etc", "tmp", "home/web"]) {
    mkdirSync(join(folder, name), { recursive: true });
  }
  chmodSync(join(folder, "tmp"), 0o1777);
  copyFileSync(busybox, join(folder, "bin/busybox"));
  const names = execFileSync(busybox, ["--list"], { encoding: "utf8" }).split("\n");
  for (const name of names.filter((one) => one !== "" && one !== "busybox")) {
    symlinkSync("busybox", join(folder, "bin", name));
  }
  writeFileSync(
    join(folder, "etc/passwd"),
    "root:x:0:0:root:/root:/bin/sh\nweb:x:101:102:web:/home/web:/bin/sh\n",
  );
  writeFileSync(join(folder, "etc/group"), "root:x:0:\nweb:x:102:\nlogs:x:103:web\n");
}

function isStatic(path: string): boolean {
  try {
    // ldd lists the libraries of a program, and fails if there are none.
    execFileSync("/usr/bin/ldd", [path], { stdio: "ignore" });
    return false;
  } catch {
    return true;
  }
}
