/** Runs the builder once for a planned build, and shows its progress. */
import { existsSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { type Clock, errorText } from "@sagong/base";
import { errStyleOf, EXIT_FAILURE, type Io, withTerminal } from "@sagong/base/terminal";
import { CommandError } from "@sagong/client/session";
import { type Build, isRemoteContext } from "@sagong/compose";
import type { ImageStore, NamedImage } from "@sagong/node/images";
import { hasBindMounts } from "./base-images.ts";
import { dockerfilePath, ignoredPatterns, readDockerfile, readPatterns } from "./build-files.ts";
import { BuildOutput } from "./build-output.ts";
import { buildFlags, type BuilderTraits, ignoredKeys } from "./build-request.ts";
import { checkOut, parseGitContext } from "./git-context.ts";
import type { PlannedBuild } from "./plan-builds.ts";
import { builderEnvironment, findBuilder, runBuilder, withBuildFolder } from "./run-builder.ts";
import { withoutCredentials } from "./without-credentials.ts";

export interface BuildContext {
  readonly io: Io;
  readonly clock: Clock;
  /** Prints a line of progress. */
  readonly say: (line: string) => void;
  /** Data folder of the cluster, which is never part of a context. */
  readonly dataDir: string;
}

export class BuildError extends CommandError {
  override readonly name: string = "BuildError";
  /** Exit code of the builder. */
  readonly exitCode: number;

  constructor(message: string, exitCode: number = EXIT_FAILURE) {
    super(message);
    this.exitCode = exitCode;
  }
}

/** Throws `BuildError` with the end of the builder's output. */
export async function runBuild(
  planned: PlannedBuild,
  store: ImageStore,
  context: BuildContext,
): Promise<NamedImage> {
  const { io, clock, say } = context;
  const { services, build } = planned;
  const names = services.join(", ");
  const startMs = clock.monotonicMs();
  const secrets = await readSecrets(build);
  const activity = io.statusLine?.begin(`Building ${names}`);
  const output = new BuildOutput(secrets, (step) => {
    if (!activity) say(`Building ${names}: ${step}`);
  });
  const add = (text: string): void => {
    output.add(text);
    activity?.update(output.latest);
  };
  const quiet = { ...context, io: { ...io, out: add, err: add } };
  const built = await withBuildFolder(io, (folder) =>
    buildInFolder(planned, { store, folder }, quiet),
  )
    .finally(() => activity?.end())
    .catch((error: unknown) => {
      io.signal.throwIfAborted();
      throw new BuildError(`cannot build ${names}: ${output.mask(errorText(error))}`);
    });
  io.signal.throwIfAborted();
  if (typeof built === "number")
    throw new BuildError(`cannot build ${names}:\n${output.text}`, built);
  const { good, dim } = errStyleOf(io);
  const took = `${((clock.monotonicMs() - startMs) / 1000).toFixed(1)} s`;
  say(activity ? `${good("✓")} Building ${names} ${dim(took)}` : `Building ${names} … ${took}`);
  return built;
}

async function buildInFolder(
  { services, tags, build: given }: PlannedBuild,
  { store, folder }: { readonly store: ImageStore; readonly folder: string },
  { io, say, dataDir }: BuildContext,
): Promise<NamedImage | number> {
  const builder = findBuilder(io);
  const isDocker = builder === "docker";
  const isChroot = !isDocker && builderEnvironment(io)["BUILDAH_ISOLATION"] === "chroot";
  const traits: BuilderTraits = { builder, isChroot };
  for (const [key, reason] of ignoredKeys(given, traits))
    say(`Warning: services.${services[0]}.build.${key}: is ignored: ${reason}`);
  const build = await withTerminal(io, () => checkOutContexts(given, folder, io)); // ssh may ask.
  const { context } = build;
  const isLocal = !isRemoteContext(context);
  if (isLocal && !existsSync(context)) throw new Error(`the context ${context} does not exist`);
  const dockerfile = readDockerfile(build);
  if (isLocal && dockerfile === undefined)
    throw new Error(`${dockerfilePath(build)} does not exist`);
  const safe = await withSafeContexts(build, { folder, isDocker }, { io, dataDir });
  const { flags, variables, ...settings } = buildFlags(safe, dockerfile, traits);
  // Docker has no flag for the patterns. BuildKit reads them from a file beside the Dockerfile.
  const [copy, patterns] = [join(folder, "Dockerfile"), join(folder, "Dockerfile.dockerignore")];
  if (dockerfile !== undefined) await writeFile(copy, dockerfile);
  if (isLocal) await writeFile(patterns, ignoredPatterns(build, dataDir).join("\n"));
  const request = {
    ...settings,
    context: safe.context,
    tags,
    file: dockerfile === undefined ? build.dockerfile : copy,
    flags: [...flags, ...(isLocal && !isDocker ? ["--ignorefile", patterns] : [])],
  };
  return runBuilder(store, builder, request, { ...io, say, env: { ...io.env, ...variables } });
}

/** Replaces each context in which the builder could read credentials by a copy in `folder`. */
async function withSafeContexts(
  build: Build,
  { folder, isDocker }: { readonly folder: string; readonly isDocker: boolean },
  { io: { signal }, dataDir }: Pick<BuildContext, "io" | "dataDir">,
): Promise<Build> {
  const ownPatterns = (context: string): readonly string[] =>
    readPatterns([join(context, ".dockerignore")]);
  const contexts: Record<string, string> = {};
  for (const [at, [name, one]] of Object.entries(build.contexts).entries()) {
    const copy = join(folder, `context-${at}`);
    contexts[name] = await withoutCredentials(one, {
      copy,
      ignored: ownPatterns(one),
      dataDir,
      signal,
    });
  }
  const ignored = ignoredPatterns(build, dataDir);
  const applied = isDocker ? ownPatterns(build.context) : ignored;
  // The program `docker` may be podman, so bind mounts count for all builders.
  const enforced = hasBindMounts(readDockerfile(build) ?? "") ? [] : applied;
  const options = { copy: join(folder, "context"), ignored, enforced, dataDir, signal };
  return { ...build, context: await withoutCredentials(build.context, options), contexts };
}

/** Replaces Git repositories by folders, because buildah accepts only some of Docker's addresses. */
async function checkOutContexts(build: Build, folder: string, io: Io): Promise<Build> {
  let count = 0;
  const makeLocal = async (context: string): Promise<string> => {
    const git = parseGitContext(context);
    return git ? checkOut(git, join(folder, `git-${count++}`), io) : context;
  };
  const contexts: Record<string, string> = {};
  for (const [name, one] of Object.entries(build.contexts)) contexts[name] = await makeLocal(one);
  return { ...build, context: await makeLocal(build.context), contexts };
}

/** The values to hide in the output. A step may print them. */
async function readSecrets({ args, secrets }: Build): Promise<readonly string[]> {
  const values = args.filter(({ isSecret }) => isSecret).map(({ value = "" }) => value);
  for (const secret of secrets) {
    try {
      values.push("file" in secret ? await readFile(secret.file, "utf8") : secret.value);
    } catch (error) {
      throw new BuildError(`cannot read the build secret ${secret.id}: ${errorText(error)}`);
    }
  }
  return values;
}
