/** Builds an image with another program, and imports the result into the image store. */
import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { createReadStream, existsSync, statSync } from "node:fs";
import { mkdtempDisposable, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { errorText } from "@sagong/base";
import { installCommand } from "@sagong/base/real";
import { EXEMPT, type Io, isInstalled, waitForExit } from "@sagong/base/terminal";
import { readAsciiFile } from "@sagong/base/text-file";
import {
  ImageError,
  type ImageStore,
  loadArchive,
  type NamedImage,
  parseImageReference,
  referenceText,
} from "@sagong/node/images";
import { buildArguments, type BuilderName, BUILDERS, type BuildRequest } from "./builders.ts";
import { shortNameSettings } from "./short-names.ts";
import { sharedNetworkNotice, stepIsolation } from "./step-isolation.ts";

const READ_BYTES = 1024 * 1024;
const UNTAG_MS_MAX = 30_000;

interface BuilderIo extends Io {
  /** Prints a line that is not part of the builder's output. */
  readonly say: (line: string) => void;
}

/** Finds an installed builder. If there is none, the error names the command that installs one. */
export function findBuilder(io: Io): BuilderName {
  // The keys of `BUILDERS` are the builder names.
  const names = Object.keys(BUILDERS) as BuilderName[];
  const found = names.find((name) => isInstalled(name, io));
  if (found) return found;
  const install = installCommand("buildah") ?? "install buildah, podman or docker";
  throw new ImageError(
    "unsupported",
    `No program to build images is installed. To install one: ${install}`,
  );
}

/**
 * Builds the image and stores it under all its tags. Returns the builder's exit code. If the build
 * fails, the reason is in the builder's output.
 */
export function runBuilder(
  store: ImageStore,
  builder: BuilderName,
  request: BuildRequest,
  io: BuilderIo,
): Promise<NamedImage | number> {
  return withBuildFolder(io, async (folder) => {
    const [idFile, archive] = [join(folder, "id"), join(folder, "image.tar")];
    const file = request.file === "-" ? join(folder, "Dockerfile") : request.file;
    if (file !== undefined && request.file === "-") await writeFile(file, io.stdin);
    const { save, untag } = BUILDERS[builder];
    // Another build may take the requested names before this image is saved.
    const tag = `building-${randomUUID()}`;
    const name = referenceText({ ...parseImageReference(request.tags[0] ?? ""), tag });
    const given = { ...request, file, tags: untag ? [...request.tags, name] : request.tags };
    const complete = builder === "docker" ? given : withUsableNetwork(given, io);
    const words = buildArguments(builder, complete, idFile);
    const settings = builder === "docker" ? {} : shortNameSettings(io.env, folder);
    const built = await spawnBuilder(builder, words, { ...io, env: { ...io.env, ...settings } });
    if (built !== 0) return built;
    try {
      const id = (await readFile(idFile, "utf8")).trim();
      const saved = await spawnBuilder(builder, save({ id, name }, archive), io);
      return saved === 0 ? await importBuiltArchive(store, archive, request, io) : saved;
    } finally {
      if (untag) await removeTag(builder, [...untag, name], io);
    }
  });
}

/** Also runs after Ctrl-C. A tag that stays only takes disk space. */
async function removeTag(
  builder: BuilderName,
  words: readonly string[],
  io: BuilderIo,
): Promise<void> {
  const quiet = { ...io, err: () => {}, signal: AbortSignal.timeout(UNTAG_MS_MAX) };
  const result = await spawnBuilder(builder, words, quiet).catch(errorText);
  if (result !== 0) io.say(`Warning: ${builder} ${words.join(" ")} has failed: ${result}`);
}

function withUsableNetwork(request: BuildRequest, io: BuilderIo): BuildRequest {
  const { context, file, flags = [] } = request;
  const paths =
    file === undefined
      ? [join(context, "Containerfile"), join(context, "Dockerfile")]
      : [file, join(context, file)];
  // Reading a pipe would leave nothing for the builder.
  const path = paths.find((one) => existsSync(one) && statSync(one).isFile());
  const dockerfile = path === undefined ? "" : readAsciiFile(path);
  const notice = sharedNetworkNotice({ dockerfile, flags, env: builderEnvironment(io) });
  if (notice === undefined) return request;
  io.say(notice);
  return { ...request, flags: [...flags, "--network", "host"] };
}

/** Runs `work` with a temporary folder that only this user can read. */
export async function withBuildFolder<T>(
  { env }: Pick<Io, "env">,
  work: (folder: string) => Promise<T>,
): Promise<T> {
  // Use the builders' own temporary folder: it is on a disk, and /tmp may be in memory.
  await using folder = await mkdtempDisposable(join(env["TMPDIR"] || "/var/tmp", "sagong-build-"));
  return await work(folder.path);
}

async function importBuiltArchive(
  store: ImageStore,
  archive: string,
  { tags: [name, ...others] }: BuildRequest,
  { signal }: Io,
): Promise<NamedImage> {
  const bytes = createReadStream(archive, { highWaterMark: READ_BYTES });
  const [image] = await loadArchive(store, bytes, { name, signal });
  if (!image) throw new ImageError("damaged", "The builder gives no image");
  await store.name(others.map(fullName), image.target);
  return image;
}

/** Shows the output of the builder as progress. Resolves with its exit code. */
function spawnBuilder(builder: BuilderName, words: readonly string[], io: Io): Promise<number> {
  const { signal, err } = io;
  const env = builderEnvironment(io);
  const child = spawn(builder, words, { env, signal, stdio: ["ignore", "pipe", "pipe"] });
  for (const output of [child.stdout, child.stderr])
    output.setEncoding("utf8").on("data", (text: string) => err(text, EXEMPT.colours));
  return waitForExit(child);
}

export function builderEnvironment(io: Pick<Io, "env">): Io["env"] {
  return { ...io.env, ...stepIsolation(io.env, isInstalled("crun", io)) };
}

export function fullName(tag: string): string {
  return referenceText(parseImageReference(tag));
}
