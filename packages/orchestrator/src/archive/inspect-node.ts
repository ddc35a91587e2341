/**
 * Checks that a Node binary runs on a machine with a minimal Linux, and finds the binary's
 * licence.
 */
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { NODE_MAJOR_MIN } from "@sagong/base";
import { IS_LINUX } from "@sagong/base/real";
import { readElf } from "./read-elf.ts";

/** glibc and GCC's runtime. Even a minimal Debian installation has these libraries. */
const BARE_LIBRARY = /^(?:lib(?:c|m|dl|pthread|rt|gcc_s|stdc\+\+)|ld-linux[-\w]*)\.so\.\d+$/;
/** Debian's packages for the other libraries that builds from nodejs.org need. */
const LIBRARY_PACKAGES = new Map([["libatomic.so.1", "libatomic1"]]);
/**
 * Paths of the licence below Node's prefix, in builds from nodejs.org and in distribution packages.
 */
const LICENCES = ["LICENSE", "share/doc/nodejs/LICENSE", "share/doc/node/LICENSE"];
const ADVICE = "expected bin/node of a Linux archive from nodejs.org";

export interface ArchiveNode {
  readonly path: string;
  readonly arch: string;
  readonly version: string;
  /** Path of its licence. */
  readonly licence: string;
  /** Debian's packages with the libraries that it needs, and that a bare machine lacks. */
  readonly packages: readonly string[];
}

/**
 * Throws an error with a message for the user if the Node binary at `given` is unsuitable. The
 * default of `licence` is the file that is installed with it.
 */
export function inspectNode(given: string, licence?: string): ArchiveNode {
  const refusal = (why: string): Error => new Error(`Cannot use ${given} as Node: ${why}`);
  if (!existsSync(given)) throw refusal("it does not exist");
  const path = realpathSync(given);
  const program = readElf(readFileSync(path));
  if (!program) throw refusal(`it is no program for Linux on x64 or arm64; ${ADVICE}`);
  const { arch, libraries } = program;
  const lacking = libraries.filter(
    (name) => !BARE_LIBRARY.test(name) && !LIBRARY_PACKAGES.has(name),
  );
  if (lacking.length > 0) {
    throw refusal(`it needs ${lacking.join(", ")}, which a bare machine lacks; ${ADVICE}`);
  }
  const prefix = join(path, "../..");
  const runsHere = IS_LINUX && arch === process.arch;
  const version = runsHere ? readVersion(path) : versionInHeader(prefix);
  if (version === undefined) throw refusal(`its version is unknown; ${ADVICE}`);
  if (Number.parseInt(version, 10) < NODE_MAJOR_MIN)
    throw refusal(`it has version ${version}, expected ${NODE_MAJOR_MIN} or later`);
  const places = licence === undefined ? LICENCES.map((name) => join(prefix, name)) : [licence];
  const found = places.find(
    (place) => existsSync(place) && readFileSync(place, "utf8").includes("Node.js"),
  );
  if (found === undefined)
    throw refusal(
      `its licence is not in ${places.join(" or ")}; \`npm run release\` takes its path as --node-licence`,
    );
  const packages = libraries.flatMap((name) => LIBRARY_PACKAGES.get(name) ?? []);
  return { path, arch, version, packages, licence: found };
}

function readVersion(path: string): string | undefined {
  return /^v(\d+\.\d+\.\d+)/.exec(execFileSync(path, ["--version"], { encoding: "utf8" }))?.[1];
}

function versionInHeader(prefix: string): string | undefined {
  const header = join(prefix, "include/node/node_version.h");
  if (!existsSync(header)) return undefined;
  const parts = readFileSync(header, "utf8").matchAll(
    /^#define NODE_(?:MAJOR|MINOR|PATCH)_VERSION (\d+)$/gm,
  );
  return [...parts].map(([, number]) => number).join(".") || undefined;
}
