import { once } from "node:events";
import { createServer } from "node:http";
import { silentLogger, VirtualClock } from "@sagong/base";
import { listen } from "@sagong/client/controller";
import { RestConnection, RestObjectClient } from "@sagong/client/rest";
import { expect, it, onTestFinished } from "vitest";
import { NOTES } from "./machine-messages.ts";
import { MachineTasks } from "./machine-tasks.ts";

it.each([
  { write: "its registration", annotations: {} },
  { write: "an annotation", annotations: { [NOTES.machine]: "id" } },
])("MachineTasks.close() does not wait for the answer to $write", async ({ annotations }) => {
  const server = createServer((request, response) => {
    if (request.method === "PATCH") server.emit("patch");
    // The API server refuses a worker the config maps of the control plane.
    else if (request.url?.includes("/configmaps/")) response.writeHead(403).end();
    else response.end(JSON.stringify({ metadata: { name: "one", annotations } }));
  });
  const listening = await listen(server, { host: "127.0.0.1", port: 0 });
  onTestFinished(() => listening.close());
  const client = new RestObjectClient(
    new RestConnection({
      server: `http://127.0.0.1:${listening.port}`,
      namespace: "default",
      skipTlsVerify: false,
      objectServer: undefined,
      caData: undefined,
      certData: undefined,
      keyData: undefined,
      token: undefined,
    }),
  );
  const tasks = new MachineTasks(
    {
      nodeName: "one",
      machineId: "id",
      isControlPlane: false,
      dataDir: "",
      certificates: () => ["1"],
    },
    { client, clock: new VirtualClock(), logger: silentLogger, leave: () => Promise.resolve() },
  );
  await once(server, "patch");
  await expect(tasks.close()).resolves.toBeUndefined();
});
