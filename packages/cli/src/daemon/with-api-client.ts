import { type ConnectedClient, connectWithKubeconfig } from "@sagong/client";
import type { RunningDaemon } from "./run-daemon.ts";

/** Starts a daemon with a client of the API server, and closes the client after the daemon. */
export async function withApiClient<
  Dependencies extends Parameters<typeof connectWithKubeconfig>[1],
>(
  kubeconfig: string,
  dependencies: Dependencies,
  start: (dependencies: Dependencies & Pick<ConnectedClient, "client">) => Promise<RunningDaemon>,
): Promise<RunningDaemon> {
  const { client } = connectWithKubeconfig(kubeconfig, dependencies);
  const daemon = await start({ ...dependencies, client }).catch(async (error: unknown) => {
    await client.close();
    throw error;
  });
  return {
    close: async () => {
      await daemon.close();
      await client.close();
    },
  };
}
