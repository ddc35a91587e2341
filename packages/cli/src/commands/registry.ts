/** `sagong registry`: a container image registry for docker, podman, buildah, skopeo and `sagong image pull`. */
import { join } from "node:path";
import type { SocketAddress } from "@sagong/api/meta";
import type { LogLevel } from "@sagong/base";
import type { Io } from "@sagong/base/terminal";
import { defaultStoreFolder, startRegistry } from "@sagong/node/images";
import { createProgram, logLevelOption, parseArguments } from "../command-line.ts";
import { runDaemon } from "../daemon/run-daemon.ts";
import { listenOption } from "../listen-option.ts";

interface Flags {
  readonly listen: SocketAddress;
  readonly dataDir: string;
  readonly logLevel: LogLevel;
}

/** Default port of Docker's registry. */
const PORT = 5000;

export async function registryCommand(args: readonly string[], io: Io): Promise<number> {
  const program = createProgram("sagong registry", io)
    .description(
      "Run a container image registry. It has no users and no TLS: anyone who can connect to it can change its images.",
    )
    .addOption(listenOption(PORT))
    .option(
      "--data-dir <folder>",
      "folder for images",
      join(defaultStoreFolder(io.env), "../registry"),
    )
    .addOption(logLevelOption())
    .addHelpText(
      "after",
      `\nExamples:\n  sagong registry\n  docker tag web:1 localhost:${PORT}/web:1 && docker push localhost:${PORT}/web:1\n  sagong image pull localhost:${PORT}/web:1`,
    );
  const exit = parseArguments(program, args);
  if (exit !== undefined) return exit;
  const { listen, dataDir, logLevel } = program.opts<Flags>();
  return runDaemon(
    {
      name: "registry",
      logLevel,
      start: (surroundings) => startRegistry({ ...listen, dir: dataDir }, surroundings),
    },
    io,
  );
}
