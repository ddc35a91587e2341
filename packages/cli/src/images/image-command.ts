/** `sagong image`: manages images on this machine, with the command names of docker and ctr. */
import type { Io } from "@sagong/base/terminal";
import { type CommandGroup, runCommandGroup } from "../command-group.ts";
import { buildCommand } from "./build.ts";
import { buildFromFolderCommand } from "./build-from-folder.ts";
import { listCommand } from "./list.ts";
import { loadCommand, saveCommand } from "./load-and-save.ts";
import { pullCommand } from "./pull.ts";
import { pushCommand } from "./push.ts";
import { pruneCommand, removeCommand } from "./remove.ts";
import { unpackCommand } from "./unpack.ts";

const SUBCOMMANDS: CommandGroup["subcommands"] = {
  ls: { run: listCommand, about: "list the images on this machine" },
  pull: { run: pullCommand, about: "download images from registries" },
  push: { run: pushCommand, about: "upload images to registries" },
  load: { run: loadCommand, about: "load images from an archive" },
  save: { run: saveCommand, about: "save images to an archive that docker and others can load" },
  rm: { run: removeCommand, about: "remove images" },
  prune: { run: pruneCommand, about: "remove the least recently used images" },
  unpack: { run: unpackCommand, about: "write the files of an image to a folder" },
  build: { run: buildCommand, about: "build an image from a Dockerfile" },
  "build-from-folder": { run: buildFromFolderCommand, about: "build an image from a folder" },
};
/** Command names of other programs. */
const ALIASES: Readonly<Record<string, string>> = {
  list: "ls",
  images: "ls",
  import: "load",
  export: "save",
  remove: "rm",
  rmi: "rm",
};

export function imageCommand(args: readonly string[], io: Io): Promise<number> {
  const group: CommandGroup = {
    name: "sagong image",
    description: "Manage the container images on this machine. Pods use them, too.",
    usage: "<command> [flags]",
    help: "\nExamples:\n  sagong image build -t shop:1 .\n  sagong image pull nginx:1.27\n  sagong image ls\n  sagong image build-from-folder ./site localhost:5000/site:1 --from nginx:1.27 --at /usr/share/nginx/html",
    subcommands: SUBCOMMANDS,
    aliases: ALIASES,
  };
  return runCommandGroup(group, args, io);
}
