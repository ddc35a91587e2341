/** Finds out who makes a release, and from which commit. */
import { hostname } from "node:os";
import type { ReleaseSummary } from "@sagong/addons/annotations";
import type { Io } from "@sagong/base/terminal";
import { CommandError, runForOutput } from "@sagong/client/session";

export async function findAuthor(
  folder: string,
  io: Io,
): Promise<Pick<ReleaseSummary, "author" | "commit">> {
  const git = (...args: readonly string[]): Promise<string> => askGit(folder, args, io);
  const [email, commit, changes] = await Promise.all([
    git("config", "user.email"),
    git("rev-parse", "--short=12", "HEAD"),
    git("--no-optional-locks", "status", "--porcelain", "--", "."),
  ]);
  const user = io.env["USER"] ?? io.env["USERNAME"] ?? "unknown";
  return {
    author: email || `${user}@${hostname()}`,
    commit: commit === "" ? undefined : `${commit}${changes === "" ? "" : "+changes"}`,
  };
}

/** Resolves with an empty text if there is no git, repository or setting. */
export async function askGit(folder: string, args: readonly string[], io: Io): Promise<string> {
  try {
    return (await runForOutput([["git", "-C", folder, ...args]], "git", io)).trim();
  } catch (error) {
    if (error instanceof CommandError) return "";
    throw error;
  }
}
