/** `sagong cp`: copies files and folders into and out of containers. Like kubectl, it runs `tar` on both sides. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempDisposableSync, renameSync, statSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join, posix, resolve } from "node:path";
import { PassThrough } from "node:stream";
import { execInPod, findLogSources, type LogSource } from "@sagong/client/objects";
import type { Command } from "@sagong/base/terminal";
import * as common from "../session/common-options.ts";
import { CommandError, type Session } from "@sagong/client/session";
import { parsePodTarget } from "../session/resource-arguments.ts";
import { objectCommand } from "../session/session.ts";

interface CpFlags {
  readonly container?: string;
}

interface CopyLocation {
  /** The pod, or undefined for a file on this machine. */
  readonly pod: string | undefined;
  readonly namespace: string | undefined;
  readonly path: string;
}

export const cpCommand: Command = objectCommand<CpFlags>({
  name: "cp",
  writes: true,
  description: "Copy files and folders to or from a container. The container must have tar.",
  usage: "SOURCE DESTINATION [-c CONTAINER]   (one of them [NAMESPACE/]POD:PATH)",
  examples: ["sagong cp ./site web-1:srv/site", "sagong cp web-1:data/dump.sql dump.sql -c db"],
  options: [common.container],
  check: (words) => void parseCopyLocations(words),
  run: async (session, words, { container }) => {
    const [from, to] = parseCopyLocations(words);
    const remote = from.pod === undefined ? to : from;
    const { resources, io } = session;
    const [source] = await findLogSources(
      { ...session, namespace: remote.namespace ?? session.namespace },
      {
        of: parsePodTarget([remote.pod ?? ""], resources, "cp"),
        container,
        note: (text) => io.err(`${text}\n`),
      },
    );
    if (!source) throw new CommandError("there is no container to copy with");
    if (from.pod === undefined) await copyIn(session, source, { from: from.path, to: to.path });
    else await copyOut(session, source, { from: from.path, to: to.path });
  },
});

/** Parses source and destination. Throws `CommandError`. */
function parseCopyLocations(words: readonly string[]): readonly [CopyLocation, CopyLocation] {
  const [from, to, ...rest] = words.map(parseCopyLocation);
  if (!from || !to || rest.length > 0) {
    throw new CommandError("source and destination are required");
  }
  if ((from.pod === undefined) === (to.pod === undefined)) {
    throw new CommandError(
      "one of src or dest must be a remote file specification: [NAMESPACE/]POD:PATH",
    );
  }
  return [from, to];
}

function parseCopyLocation(text: string): CopyLocation {
  const [, namespace, pod, path = ""] = /^(?:([^/:.]+)\/)?([^/:]+):(.*)$/s.exec(text) ?? [];
  if (pod === undefined) return { pod: undefined, namespace: undefined, path: text };
  if (path === "") throw new CommandError(`filepath can not be empty: "${text}"`);
  return { pod, namespace, path };
}

interface CopyPaths {
  readonly from: string;
  readonly to: string;
}

async function copyIn(session: Session, source: LogSource, { from, to }: CopyPaths): Promise<void> {
  if (!existsSync(from)) throw new CommandError(`${from} doesn't exist in local filesystem`);
  const isInto = to.endsWith("/") || (await isFolder(session, source, to));
  const target = isInto ? posix.join(to, basename(resolve(from))) : to;
  // A temporary link with the target's name, so that the archive contains the files under that name.
  using folder = mkdtempDisposableSync(join(tmpdir(), "sagong-cp-"));
  const name = posix.basename(target);
  symlinkSync(resolve(from), join(folder.path, name));
  const isTree = statSync(from).isDirectory();
  const words = isTree ? [`./${name}/.`] : ["--dereference", `./${name}`];
  const tar = spawn("tar", ["-C", folder.path, "-cf", "-", ...words], {
    stdio: ["ignore", "pipe", "pipe"],
  });
  tar.stderr.setEncoding("utf8").on("data", session.io.err);
  const ended = once(tar, "exit");
  // Without this pipe, Node.js drops unread output when the process ends.
  const archive = tar.stdout.pipe(new PassThrough());
  await runInContainer(session, source, {
    command: ["tar", "-xmf", "-", "-C", posix.dirname(target)],
    stdin: archive,
  });
  checkTarExit(await ended);
}

async function copyOut(
  session: Session,
  source: LogSource,
  { from, to }: CopyPaths,
): Promise<void> {
  const isInto = existsSync(to) && statSync(to).isDirectory();
  const name = posix.basename(from);
  const target = isInto ? join(to, name) : resolve(to);
  // The named path may be a link, as in volumes. In that case, the link's target is copied.
  const words = (await isFolder(session, source, from)) ? [`${name}/.`] : ["-h", name];
  // Create the folder next to the target, so that a rename can move the result into place. Paths in
  // the archive cannot reach other places.
  using folder = mkdtempDisposableSync(join(dirname(target), ".sagong-cp-"));
  const tar = spawn("tar", ["-C", folder.path, "-xf", "-"], { stdio: ["pipe", "ignore", "pipe"] });
  tar.stderr.setEncoding("utf8").on("data", session.io.err);
  tar.stdin.on("error", () => {}); // The exit code reports the error.
  const ended = once(tar, "exit");
  await runInContainer(session, source, {
    command: ["tar", "-C", posix.dirname(from), "-cf", "-", ...words],
    stdout: (bytes) => void tar.stdin.write(bytes),
  }).finally(() => tar.stdin.end());
  checkTarExit(await ended);
  if (existsSync(target) && statSync(target).isDirectory()) {
    throw new CommandError(`${target} is there already, and is a folder`);
  }
  renameSync(join(folder.path, name), target);
}

interface ContainerCommand {
  readonly command: readonly string[];
  readonly stdin?: AsyncIterable<Uint8Array>;
  readonly stdout?: (bytes: Uint8Array) => void;
}

/** Runs a command in the container. If it fails, rejects with its error output. */
async function runInContainer(
  session: Session,
  source: LogSource,
  streams: ContainerCommand,
): Promise<void> {
  let errorOutput = "";
  const code = await execInPod(session, source, {
    stdout: () => {},
    ...streams,
    stderr: (bytes) => {
      errorOutput += Buffer.from(bytes).toString("utf8");
    },
  });
  if (code !== 0) throw new CommandError(`${errorOutput.trim()}: tar ended with exit code ${code}`);
}

async function isFolder(session: Session, source: LogSource, path: string): Promise<boolean> {
  const ignore = (): void => {};
  const command = ["test", "-d", path];
  return (await execInPod(session, source, { command, stdout: ignore, stderr: ignore })) === 0;
}

function checkTarExit([code]: readonly unknown[]): void {
  if (code !== 0)
    throw new CommandError(`tar of this machine ended with exit code ${String(code)}`);
}
