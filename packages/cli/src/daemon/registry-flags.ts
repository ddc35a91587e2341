/** Flags of commands that contact registries: mirrors, credentials and TLS. */
import { readFile } from "node:fs/promises";
import { errorText } from "@sagong/base";
import type { Io } from "@sagong/base/terminal";
import { decodeText } from "@sagong/base/text-file";
import {
  type DockerConfig,
  ImageError,
  parseDockerConfig,
  parseEndpoint,
  readDockerConfig,
  type RegistrySettings,
} from "@sagong/node/images";
import { type Command as Program, InvalidArgumentError } from "commander";
import { parseCommaList } from "../command-line.ts";

export interface RegistryFlags {
  readonly mirror: readonly (readonly [registry: string, url: string])[];
  readonly insecureRegistry: readonly string[];
  readonly authFile: readonly string[];
}

export function addMirrorFlag(program: Program, flag: string = "--mirror"): Program {
  return program.option(
    `${flag} <registry=url>`,
    "URL to try first for the images of a registry; *: for all registries; may be repeated, and is tried in this order",
    parseMirrorFlag,
    [],
  );
}

export function addInsecureFlag(program: Program): Program {
  return program.option(
    "--insecure-registry <hosts>",
    "registries, comma-separated, for which plain HTTP and unknown certificates are allowed, as they are for registries on this machine",
    (text: string, all: readonly string[]) => [...all, ...parseCommaList(text)],
    [],
  );
}

export function addAccessFlags(program: Program): Program {
  return addInsecureFlag(program).option(
    "--auth-file <file>",
    "file with credentials in the format of ~/.docker/config.json, which is read afterwards; may be repeated",
    (file: string, all: readonly string[]) => [...all, file],
    [],
  );
}

export async function registryAccess(
  { authFile, ...flags }: RegistryFlags,
  io: Io,
): Promise<{ readonly settings: RegistrySettings; readonly credentials: readonly DockerConfig[] }> {
  const given: DockerConfig[] = [];
  for (const file of authFile)
    given.push(parseDockerConfig(decodeText(await readFile(file), file), file));
  return {
    settings: registrySettings(flags),
    credentials: [...given, await readDockerConfig(io.env)],
  };
}

export function registrySettings({
  mirror,
  insecureRegistry: insecure,
}: Omit<RegistryFlags, "authFile">): RegistrySettings {
  const mirrored: Record<string, string[]> = {};
  for (const [registry, url] of mirror) (mirrored[registry] ??= []).push(url);
  return { mirrors: mirrored, insecure };
}

function parseMirrorFlag(text: string, all: RegistryFlags["mirror"]): RegistryFlags["mirror"] {
  const [registry = "", url = ""] = text.split(/=(.*)/s);
  if (registry === "" || url === "") {
    throw new InvalidArgumentError("Expected a form such as docker.io=http://127.0.0.1:5000.");
  }
  toArgumentParser(parseEndpoint)(url);
  return [...all, [registry, url]];
}

/** Wraps a parser so that commander reports its `ImageError` as an invalid argument. */
export function toArgumentParser<T>(parse: (text: string) => T): (text: string) => T {
  return (text) => {
    try {
      return parse(text);
    } catch (error) {
      if (error instanceof ImageError) throw new InvalidArgumentError(errorText(error));
      throw error;
    }
  };
}
