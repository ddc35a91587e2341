/**
 * `sagong node try-container FOLDER`: starts one container and prints the result as JSON. The doctor
 * runs it in the namespaces that a node would have. It is not for users.
 */
import { errorText } from "@sagong/base";
import { EXIT_FAILURE, EXIT_OK, EXIT_USAGE, type Io, printError } from "@sagong/base/terminal";
import { tryContainer } from "@sagong/node";
import { createDaemonDependencies } from "../daemon/run-daemon.ts";

export async function trialCommand([folder]: readonly string[], io: Io): Promise<number> {
  if (!folder?.startsWith("/")) {
    printError(io, "sagong node try-container: expected the absolute path of an empty folder");
    return EXIT_USAGE;
  }
  try {
    const [step] = await tryContainer(folder, {
      ...createDaemonDependencies("error", io),
      signal: io.signal,
    });
    io.out(JSON.stringify(step));
    return EXIT_OK;
  } catch (error) {
    io.err(`${errorText(error)}\n`);
    return EXIT_FAILURE;
  }
}
