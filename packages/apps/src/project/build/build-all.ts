/** Builds the images of a project for `sagong import --build`. */
import { resolve } from "node:path";
import { errorText } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { CLUSTER_FOLDER, EXIT_FAILURE, EXIT_OK, type Io } from "@sagong/base/terminal";
import type { Workload } from "@sagong/compose";
import { familiarName, shortDigest } from "@sagong/node/images";
import { BuildError } from "./run-build.ts";
import { ServiceBuilds } from "./service-builds.ts";

/** Resolves with the exit code of the first builder that fails. Standard output stays empty. */
export async function buildAll(workloads: readonly Workload[], io: Io): Promise<number> {
  const say = (line: string): void => io.err(`${line}\n`);
  const context = { io, clock: realClock(), say, dataDir: resolve(CLUSTER_FOLDER) };
  const builds = new ServiceBuilds(workloads, { ...context, isForced: true }).start(workloads);
  try {
    for (const workload of workloads.filter(({ build }) => build)) {
      const { name, target } = await builds.imageOf(workload);
      say(`Built ${familiarName(name)}, ${shortDigest(target.digest)}`);
    }
    return EXIT_OK;
  } catch (error) {
    say(io.signal.aborted ? "error: interrupted" : `error: ${errorText(error)}`);
    return error instanceof BuildError ? error.exitCode : EXIT_FAILURE;
  } finally {
    await builds.close();
  }
}
