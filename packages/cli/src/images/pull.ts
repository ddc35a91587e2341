/** The command `sagong image pull`. */
import { type Command, withActivity } from "@sagong/base/terminal";
import { parsePlatform, type Platform, pullImage } from "@sagong/node/images";
import {
  addAccessFlags,
  addMirrorFlag,
  toArgumentParser,
  registryAccess,
  type RegistryFlags,
} from "../daemon/registry-flags.ts";
import { PullDisplay } from "./pull-display.ts";
import { imageSubcommand } from "./run-image-command.ts";

interface Flags extends RegistryFlags {
  readonly platform?: Platform;
  readonly quiet?: boolean;
}

export const pullCommand: Command = imageSubcommand<Flags>({
  name: "pull",
  about:
    "Download images from registries. Layers that are already on this machine are not downloaded again, and an interrupted download continues.",
  examples: [
    "sagong image pull nginx:1.27",
    "sagong image pull localhost:5000/web:1 --platform linux/arm64",
    "sagong image pull nginx --mirror docker.io=http://127.0.0.1:5000",
  ],
  declare: (program) =>
    addAccessFlags(
      addMirrorFlag(
        program.argument(
          "<name...>",
          "names of images, such as nginx or localhost:5000/web@sha256:…",
        ),
      ),
    )
      .option(
        "--platform <platform>",
        "platform, such as linux/arm64 (default: that of this machine)",
        toArgumentParser(parsePlatform),
      )
      .option("-q, --quiet", "print only digests"),
  run: async ({ store, clock, random, io }, names, { platform, quiet, ...flags }) => {
    const { settings, credentials } = await registryAccess(flags, io);
    for (const name of names) {
      const pulled = await withActivity(io, `Pulling ${name}`, (showBar) => {
        const options = { platform, settings, credentials, signal: io.signal };
        const onEvent = quiet
          ? {}
          : { onEvent: new PullDisplay(io, io.statusLine && showBar).show };
        return pullImage(store, name, { ...options, ...onEvent }, { clock, random });
      });
      io.out(quiet ? `${pulled.digest}\n` : `${pulled.name}\n${pulled.digest}\n`);
    }
  },
});
