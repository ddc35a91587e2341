/** `sagong image build`, with docker's flags. */
import { existsSync } from "node:fs";
import { basename, join, relative, resolve } from "node:path";
import {
  type BuilderName,
  BUILDERS,
  findBuilder,
  readPatterns,
  runBuilder,
  withBuildFolder,
  withoutCredentials,
} from "@sagong/apps/project";
import { CLUSTER_FOLDER, EXIT_OK, type Io } from "@sagong/base/terminal";
import {
  familiarName,
  ImageError,
  parseImageReference,
  parsePlatform,
  platformText,
  referenceText,
  shortDigest,
} from "@sagong/node/images";
import { readContainerRecord } from "@sagong/orchestrator/in-container";
import { Option } from "commander";
import { toArgumentParser } from "../daemon/registry-flags.ts";
import { collectUnsplit } from "../session/kubectl-flags.ts";
import { imageSubcommand } from "./run-image-command.ts";

interface Flags {
  readonly tag: readonly string[];
  readonly file?: string;
  readonly buildArg: readonly string[];
  readonly target?: string;
  readonly platform?: string;
  readonly cache: boolean;
  readonly builder?: BuilderName;
}

export function buildCommand(args: readonly string[], io: Io): Promise<number> {
  const run = imageSubcommand<Flags>({
    name: "build",
    about:
      "Build an image from a Dockerfile with buildah, podman or docker. Pods on this machine can use it at once.",
    examples: [
      "sagong image build .",
      "sagong image build -t shop:1 --build-arg VERSION=1 --target release ./shop",
    ],
    declare: (program) =>
      program
        .argument("[folder]", "folder that the Dockerfile copies files from", ".")
        .option(
          "-t, --tag <name>",
          "name of the image; may be repeated (default: the folder's name)",
          parseTagFlag,
          [],
        )
        .option("-f, --file <file>", "the Dockerfile (default: Dockerfile in the folder)")
        .option("--build-arg <name=value>", "value of an ARG; may be repeated", collectUnsplit, [])
        .option("--target <stage>", "stage of the Dockerfile to build")
        .option(
          "--platform <platform>",
          "such as linux/arm64 (default: this machine's)",
          parsePlatformFlag,
        )
        .option("--no-cache", "build every step again")
        .addOption(
          new Option(
            "--builder <program>",
            "program that builds (default: the first that is installed)",
          ).choices(Object.keys(BUILDERS)),
        ),
    run: async ({ store, clock }, [context = "."], { tag, buildArg: buildArgs, ...flags }) => {
      const builder = flags.builder ?? findBuilder(io);
      const tags = tag.length > 0 ? tag : [imageNameFromFolder(context)];
      const say = (line: string): void => io.err(`${line}\n`);
      const ignored = unneededPatterns(builder, context, flags.file);
      const built = await withBuildFolder(io, async (folder) => {
        const copy = join(folder, "context");
        const safe = await withoutCredentials(context, { copy, ignored, signal: io.signal });
        const request = { ...flags, context: safe, tags, buildArgs };
        return runBuilder(store, builder, request, { ...io, say });
      });
      if (typeof built === "number") return built;
      const name = familiarName(built.name);
      io.out(`Built ${name}, ${shortDigest(built.target.digest)}\n`);
      if (readContainerRecord(CLUSTER_FOLDER)) {
        const { shareWithCluster } = await import("@sagong/orchestrator/in-container");
        for (const one of tags)
          await shareWithCluster(
            resolve(CLUSTER_FOLDER),
            { ...built, name: referenceText(parseImageReference(one)) },
            { store, io, clock },
          );
      }
      // Pods with this tag ask the registry first, unless they have another pull policy.
      if (name.endsWith(":latest"))
        io.err(`To run it: kubectl run NAME --image=${name} --image-pull-policy=IfNotPresent\n`);
      return EXIT_OK;
    },
  });
  return run(args, io);
}

/** The patterns that the builder reads, with exceptions for the files that control the build. */
function unneededPatterns(
  builder: BuilderName,
  context: string,
  file: string | undefined,
): readonly string[] {
  const isDocker = builder === "docker";
  const names = isDocker ? ["Dockerfile", "dockerfile"] : ["Containerfile", "Dockerfile"];
  const paths =
    file === undefined ? names.map((name) => join(context, name)) : [file, join(context, file)];
  const dockerfile = paths.find(existsSync) ?? join(context, "Dockerfile");
  const ignoreFiles = [
    `${dockerfile}.dockerignore`,
    ...(isDocker ? [] : [`${dockerfile}.containerignore`, join(context, ".containerignore")]),
    join(context, ".dockerignore"),
  ];
  const kept = [dockerfile, ...ignoreFiles].map((path) => `!${relative(context, path)}`);
  return [...readPatterns(ignoreFiles), ...kept];
}

function imageNameFromFolder(context: string): string {
  const name = basename(resolve(context)).toLowerCase();
  try {
    parseImageReference(name);
    return name;
  } catch (error) {
    if (!(error instanceof ImageError)) throw error;
    throw new ImageError(
      "invalid",
      `Cannot name the image after its folder ${JSON.stringify(name)}: set --tag`,
    );
  }
}

function parseTagFlag(text: string, all: readonly string[]): readonly string[] {
  toArgumentParser(parseImageReference)(text);
  return [...all, text];
}

function parsePlatformFlag(text: string): string {
  return platformText(toArgumentParser(parsePlatform)(text));
}
