/** Finds the Dockerfile of a build with a local context, and the patterns of the ignored files. */
import { existsSync, statSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { CREDENTIAL_FOLDERS } from "@sagong/base/terminal";
import { readTextFile } from "@sagong/base/text-file";
import { CommandError } from "@sagong/client/session";
import { type Build, isRemoteContext } from "@sagong/compose";
import { patternLines } from "./file-patterns.ts";

type BuildFiles = Pick<Build, "context" | "dockerfile" | "dockerfileText">;

/** Undefined if the compose file contains the Dockerfile, or if the context is remote. */
export function dockerfilePath(build: BuildFiles): string | undefined {
  const { context, dockerfile, dockerfileText } = build;
  if (dockerfileText !== undefined || isRemoteContext(context)) return undefined;
  if (dockerfile !== undefined) return resolve(context, dockerfile);
  const usual = ["Dockerfile", "dockerfile", "Containerfile"].map((name) => join(context, name));
  return usual.find(existsSync) ?? usual[0];
}

/** Undefined if the Dockerfile is remote or missing. */
export function readDockerfile(build: BuildFiles): string | undefined {
  return build.dockerfileText ?? readText(dockerfilePath(build));
}

/** The files that may contain ignore patterns. The first one that exists is used. */
export function ignoreFiles(build: BuildFiles): readonly string[] {
  if (isRemoteContext(build.context)) return [];
  const dockerfile = dockerfilePath(build);
  return [
    ...(dockerfile === undefined ? [] : [`${dockerfile}.dockerignore`]),
    join(build.context, ".dockerignore"),
    join(build.context, ".containerignore"),
  ];
}

/**
 * The patterns for files that the context ignores. They include the cluster's data folder, which
 * changes all the time and contains private keys, and the access to a project's servers.
 */
export function ignoredPatterns(build: BuildFiles, dataDir: string): readonly string[] {
  return [...readPatterns(ignoreFiles(build)), ...credentialPatterns(build.context, dataDir)];
}

/** Reads the first of the files that exists. */
export function readPatterns(files: readonly string[]): readonly string[] {
  return patternLines(readText(files.find(existsSync)) ?? "");
}

export function credentialPatterns(
  context: string,
  dataDir: string | undefined,
): readonly string[] {
  const usual = CREDENTIAL_FOLDERS.map((name) => `**/${name}`);
  if (!dataDir?.startsWith(`${context}/`)) return usual;
  return [relative(context, dataDir).replaceAll(/[!#*?[\\]/g, String.raw`\$&`), ...usual];
}

function readText(path: string | undefined): string | undefined {
  const isFile = path !== undefined && existsSync(path) && statSync(path).isFile();
  return isFile ? readTextFile(path, { ErrorType: CommandError, skipsComments: true }) : undefined;
}
