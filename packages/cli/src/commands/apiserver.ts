/** `sagong apiserver`: the Kubernetes API on a Sagong or etcd store. */
import { startApiServer } from "@sagong/apiserver";
import { backgroundClock, controlServerGcPace } from "@sagong/base/real";
import type { Io } from "@sagong/base/terminal";
import { readServerFlags } from "../apiserver/server-flags.js";
import { runDaemon } from "../daemon/run-daemon.js";

export async function apiserverCommand(args: readonly string[], io: Io): Promise<number> {
  const commandLine = readServerFlags(args, { name: "sagong apiserver", io });
  if (typeof commandLine === "number") return commandLine;
  const { logLevel, toOptions } = commandLine;
  // All response data passes through array buffers, as in a store.
  const stopPacing = controlServerGcPace(backgroundClock());
  const code = await runDaemon(
    {
      name: "apiserver",
      logLevel,
      start: (surroundings) => startApiServer(toOptions(surroundings), surroundings),
    },
    io,
  );
  stopPacing();
  return code;
}
