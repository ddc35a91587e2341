/** Build contexts in Git repositories: `URL#REF:FOLDER`. */
import { mkdir, realpath, rm } from "node:fs/promises";
import { join } from "node:path";
import type { Io } from "@sagong/base/terminal";
import { runForOutput } from "@sagong/client/session";
import { ImageError } from "@sagong/node/images";

export interface GitContext {
  readonly url: string;
  /** A branch, a tag or a commit. */
  readonly ref: string;
  readonly folder: string;
}

type GitIo = Pick<Io, "env" | "signal">;

/** Undefined for other contexts. Like for Docker, an HTTP address must end in `.git`. */
export function parseGitContext(context: string): GitContext | undefined {
  const [, address = "", ref, folder = ""] = /^([^#]*)(?:#([^:]*)(?::(.*))?)?$/.exec(context) ?? [];
  const url = address.startsWith("github.com/") ? `https://${address}` : address;
  const isGit = /^(?:git:\/\/|ssh:\/\/|git@|github\.com\/|https?:\/\/.*\.git\/?$)/.test(address);
  return isGit ? { url, ref: ref || "HEAD", folder } : undefined;
}

/** Returns a text that changes when the context's ref moves to another commit. */
export function readGitVersion({ url, ref }: GitContext, io: GitIo): Promise<string> {
  if (/^[\da-f]{40}$/.test(ref)) return Promise.resolve(ref);
  return git(["ls-remote", "--", url, ref], io);
}

/** Writes the files of the commit to the new folder `place`. Resolves with the context's folder. */
export async function checkOut(
  { url, ref, folder }: GitContext,
  place: string,
  io: GitIo,
): Promise<string> {
  await mkdir(place);
  for (const words of [
    ["init", "--quiet"],
    ["remote", "add", "--", "origin", url],
    ["fetch", "--quiet", "--depth=1", "--", "origin", ref],
    ["checkout", "--quiet", "FETCH_HEAD"],
    ["submodule", "--quiet", "update", "--init", "--recursive", "--depth=1"],
  ])
    await git(["-C", place, ...words], io);
  await rm(join(place, ".git"), { recursive: true });
  const [root, found] = [await realpath(place), await realpath(join(place, folder))];
  if (found === root || found.startsWith(`${root}/`)) return found;
  throw new ImageError("invalid", `The context's folder is ${folder}, expected one in ${url}`);
}

function git(words: readonly string[], { env, signal }: GitIo): Promise<string> {
  // Builds run concurrently, so no build may ask for a password.
  const silent = { env: { ...env, GIT_TERMINAL_PROMPT: "0" }, signal };
  return runForOutput([["git", ...words]], "a context in a Git repository needs git", silent);
}
