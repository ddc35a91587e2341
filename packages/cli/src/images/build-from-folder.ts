/** The command `sagong image build-from-folder`. */
import { tmpdir } from "node:os";
import { join } from "node:path";
import { withBuildFolder, withoutCredentials } from "@sagong/apps/project";
import { tryParseJson } from "@sagong/base";
import type { Command } from "@sagong/base/terminal";
import {
  buildImage,
  familiarName,
  hostPlatform,
  parsePlatform,
  type Platform,
  shortDigest,
} from "@sagong/node/images";
import { InvalidArgumentError } from "commander";
import { toArgumentParser } from "../daemon/registry-flags.ts";
import { findImages, imageSubcommand } from "./run-image-command.ts";
import { splitCommand } from "./split-command.ts";

interface Flags {
  readonly from?: string;
  readonly at?: string;
  readonly entrypoint?: readonly string[];
  readonly cmd?: readonly string[];
  readonly env: readonly string[];
  readonly label: readonly string[];
  readonly expose: readonly string[];
  readonly workdir?: string;
  readonly user?: string;
  readonly platform?: Platform;
}

export const buildFromFolderCommand: Command = imageSubcommand<Flags>({
  name: "build-from-folder",
  about:
    "Build an image from a folder, optionally on top of another image. All files in it belong to root.",
  examples: [
    "sagong image build-from-folder ./rootfs web:1 --cmd '/bin/web --port 80' --expose 80",
    "sagong image build-from-folder ./app web:2 --from node:26 --at /app --workdir /app --cmd 'node main.js'",
  ],
  declare: (program) =>
    program
      .argument("<folder>")
      .argument("<name>", "name of the new image")
      .option("--from <image>", "base image, which must be on this machine")
      .option("--at <path>", "folder in the image for the files (default: /)")
      .option(
        "--entrypoint <command>",
        `entrypoint, as words or as JSON: ["/bin/web"]`,
        parseCommandFlag,
      )
      .option(
        "--cmd <command>",
        "default command or arguments, which users of the image can replace",
        parseCommandFlag,
      )
      .option("--env <name=value>", "environment variable; may be repeated", parseKeyValueFlag, [])
      .option("--label <name=value>", "label of the image; may be repeated", parseKeyValueFlag, [])
      .option(
        "--expose <port>",
        "port on which the image listens, such as 80 or 53/udp; may be repeated",
        parsePortFlag,
        [],
      )
      .option("--workdir <path>", "working directory")
      .option("--user <user>", "name or number of the user that runs the command")
      .option(
        "--platform <platform>",
        "platform of an image without a base image",
        toArgumentParser(parsePlatform),
      ),
  run: async ({ store, io }, [folder = "", name = ""], flags) => {
    const { from, at, entrypoint, cmd, env, label, expose, workdir, user, platform } = flags;
    const found = from === undefined ? undefined : (await findImages(store, from))[0];
    const base =
      found && (await store.openImage(found.target, platform ?? hostPlatform(), found.name));
    const settings = {
      at,
      base,
      platform,
      config: {
        ...(entrypoint ? { Entrypoint: entrypoint } : {}),
        ...(cmd ? { Cmd: cmd } : {}),
        ...(workdir === undefined ? {} : { WorkingDir: workdir }),
        ...(user === undefined ? {} : { User: user }),
        Env: env,
        Labels: Object.fromEntries(
          label.map((pair) => pair.split(/=(.*)/s, 2) as [string, string]),
        ), // `pairs` has checked the format.
        ExposedPorts: Object.fromEntries(expose.map((port) => [port, {}])),
      },
    };
    // This command needs no builder, so it also runs on systems without /var/tmp.
    const image = await withBuildFolder(
      { env: { TMPDIR: tmpdir(), ...io.env } },
      async (temporary) => {
        const copy = join(temporary, "context");
        const safe = await withoutCredentials(folder, { copy, signal: io.signal });
        return buildImage(store, name, { ...settings, folder: safe });
      },
    );
    io.out(`Built ${familiarName(image.name)}, ${shortDigest(image.target.digest)}\n`);
  },
});

/** Splits the command itself instead of using a shell, because the image may not contain one. */
function parseCommandFlag(text: string): readonly string[] {
  if (!text.trimStart().startsWith("[")) {
    const words = splitCommand(text);
    if (words) return words;
    throw new InvalidArgumentError("Expected words, in which each quote ends.");
  }
  const words = tryParseJson(text);
  if (Array.isArray(words) && words.every((word) => typeof word === "string")) return words;
  throw new InvalidArgumentError(
    `Expected words, or a JSON list of strings such as ["/bin/web", "--port"].`,
  );
}

function parseKeyValueFlag(text: string, all: readonly string[]): readonly string[] {
  if (/^[^=]+=/.test(text)) return [...all, text];
  throw new InvalidArgumentError("Expected a form such as NAME=value.");
}

function parsePortFlag(text: string, all: readonly string[]): readonly string[] {
  const [, port = "", protocol = "tcp"] = /^(\d{1,5})(?:\/(tcp|udp|sctp))?$/.exec(text) ?? [];
  if (port !== "" && Number(port) > 0 && Number(port) <= 65_535)
    return [...all, `${port}/${protocol}`];
  throw new InvalidArgumentError("Expected a port such as 80 or 53/udp.");
}
