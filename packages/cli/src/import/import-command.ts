/** `sagong import`: converts compose files and Marathon apps to Kubernetes manifests. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { isHostImage } from "@sagong/api/extensions";
import { findImageVolumes } from "@sagong/apps/deploy";
import {
  buildAll,
  diskFiles,
  findApplyErrors,
  manifestText,
  prepareForReapply,
  remarkLine,
  STDIN,
} from "@sagong/apps/project";
import { type Clock, errorText, escapeLine } from "@sagong/base";
import { readStream, realClock, replaceFile } from "@sagong/base/real";
import { aborted, EXIT_FAILURE, EXIT_OK, type Io, printError } from "@sagong/base/terminal";
import { startDeadline } from "@sagong/client/objects";
import { ImportError, importFiles, type ManifestFile, type Workload } from "@sagong/compose";
import { commandContext } from "@sagong/orchestrator/parts";
import { createProgram, parseArguments } from "../command-line.ts";
import { addOptions, collectUnsplit, switchOption } from "../session/kubectl-flags.ts";

interface ImportFlags {
  readonly output?: string;
  readonly strict: boolean;
  readonly build: boolean;
  readonly envFile?: readonly string[];
  readonly projectName?: string;
  readonly profile?: readonly string[];
}

export async function importCommand(
  args: readonly string[],
  io: Io,
  findVolumes: typeof findImageVolumes = findImageVolumes,
  clock: Clock = realClock(),
): Promise<number> {
  const program = createProgram("sagong import", io)
    .description(
      "Convert compose files or Marathon apps to Kubernetes manifests. Settings without a counterpart are reported on standard error.",
    )
    .usage("FILE... [flags]")
    .argument(
      "<file...>",
      "compose files, which are merged; a folder with a compose file; Marathon apps as JSON; -: standard input",
    )
    .option("-o, --output <folder>", "write one file per service to this folder")
    .option("-p, --project-name <name>", "name of the project (default: as in Compose)")
    .option(
      "--env-file <file>",
      "file with variables, instead of .env; may be repeated",
      collectUnsplit,
    )
    .option(
      "--profile <name>",
      "include the services of this profile; *: of all profiles; may be repeated",
      collectUnsplit,
    );
  addOptions(program, [
    switchOption(
      "--build",
      "build the images of services with `build` on this machine, like `sagong image build`",
    ),
    switchOption("--strict", "fail if a setting has no counterpart"),
  ]);
  program.addHelpText(
    "after",
    "\nExamples:\n  sagong import compose.yaml | sagong apply -f -\n  sagong import --build . | sagong apply -f -\n  sagong import compose.yaml compose.prod.yaml -o manifests/\n  sagong import app.json",
  );
  const exit = parseArguments(program, args);
  if (exit !== undefined) return exit;
  const flags = program.opts<ImportFlags>();
  try {
    const paths = program.args;
    const stdin = paths.includes(STDIN) ? await readAll(io) : undefined;
    const convert = (imageVolumes: (image: string) => readonly string[] | Error) =>
      importFiles({
        imageVolumes,
        paths,
        files: diskFiles(stdin),
        environment: io.env,
        envFiles: flags.envFile,
        projectName: flags.projectName,
        profiles: flags.profile ?? [],
      });
    const images = new Set<string>();
    const { workloads } = convert((image) => (images.add(image), []));
    const built = flags.build ? await buildAll(workloads, io) : EXIT_OK;
    if (built !== EXIT_OK) return built;
    const volumes = await readImages(images, workloads, { io, clock, findVolumes });
    const { files, remarks } = convert((image) => volumes.get(image) ?? []);
    const hasBuilds = remarks.some(({ isBuild }) => isBuild);
    const open = remarks.filter(({ isBuild }) => !flags.build || !isBuild);
    for (const remark of open) io.err(`${remarkLine(remark)}\n`);
    if (hasBuilds && !flags.build) io.err("Note: --build builds these images now\n");
    const losses = remarks.filter(({ isLoss }) => isLoss).length;
    if (flags.strict && losses > 0) {
      throw new ImportError(`${losses} settings have no counterpart in Kubernetes (--strict)`);
    }
    const printed = prepareForReapply(files);
    const [refusal] = await findApplyErrors(printed.flatMap(({ objects }) => objects));
    if (refusal !== undefined)
      throw new ImportError(`Kubernetes would refuse the result: ${refusal}`);
    if (flags.output === undefined) io.out(printed.map(manifestText).filter(Boolean).join("---\n"));
    else writeFolder(flags.output, printed, io);
    return EXIT_OK;
  } catch (error) {
    if (!(error instanceof ImportError)) throw error;
    printError(io, `error: ${error.message}`);
    return EXIT_FAILURE;
  }
}

/** Total time for all images. A registry that does not answer is given up earlier. */
const IMAGES_MS = 10_000;

/** Returns the `VOLUME` paths by image, or why they are unknown. An import also works offline. */
async function readImages(
  images: ReadonlySet<string>,
  workloads: readonly Workload[],
  {
    io,
    clock,
    findVolumes,
  }: { readonly io: Io; readonly clock: Clock; readonly findVolumes: typeof findImageVolumes },
): Promise<ReadonlyMap<string, readonly string[] | Error>> {
  const { signal, cancel } = startDeadline(clock, { ms: IMAGES_MS, signal: io.signal });
  // A credential helper does not end with the signal.
  const late = aborted(signal).then(() => new Error(`no answer within ${IMAGES_MS / 1_000} s`));
  const read = async (name: string) => {
    const isBuilt = workloads.some(({ build, container }) => build && container.image === name);
    const found = findVolumes(name, isBuilt, commandContext({ ...io, signal })).catch(
      (error: unknown) => new Error(escapeLine(errorText(error))),
    );
    return [name, await Promise.race([late, found])] as const;
  };
  const all = await Promise.all([...images].filter((name) => !isHostImage(name)).map(read));
  cancel();
  io.signal.throwIfAborted();
  return new Map(all);
}

const MAX_STDIN_BYTES = 8 * 1024 * 1024;

function readAll({ stdin }: Io): Promise<Uint8Array> {
  return readStream(
    stdin,
    MAX_STDIN_BYTES,
    () => new ImportError(`standard input is larger than ${MAX_STDIN_BYTES} bytes`),
  );
}

function writeFolder(folder: string, files: readonly ManifestFile[], io: Io): void {
  mkdirSync(folder, { recursive: true });
  for (const file of files) {
    if (file.objects.length === 0) continue;
    const path = join(folder, `${file.name}.yaml`);
    replaceFile(path, manifestText(file), 0o600); // Any field may contain a value of `.env`.
    io.out(`${path}\n`);
  }
}
