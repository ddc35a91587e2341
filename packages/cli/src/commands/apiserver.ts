/** `sagong apiserver`: the Kubernetes API on a Sagong or etcd store. */
import { API_SERVER_ADD_ONS } from "@sagong/addons/apiserver";
import { startApiServer } from "@sagong/apiserver";
import type { Io } from "@sagong/base/terminal";
import { readServerFlags } from "../apiserver/server-flags.ts";
import { runDaemon } from "../daemon/run-daemon.ts";

export async function apiserverCommand(args: readonly string[], io: Io): Promise<number> {
  const commandLine = readServerFlags(args, { name: "sagong apiserver", io });
  if (typeof commandLine === "number") return commandLine;
  const { logLevel, toOptions } = commandLine;
  return await runDaemon(
    {
      name: "apiserver",
      logLevel,
      start: (surroundings) =>
        startApiServer({ ...toOptions(surroundings), addOns: API_SERVER_ADD_ONS }, surroundings),
    },
    io,
  );
}
