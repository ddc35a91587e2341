/** Starts the components of `sagong envtest --controllers` in the API server's process. */
import { createPrivateKey } from "node:crypto";
import { controllerAddOns } from "@sagong/addons/controllers";
import { controllerUser } from "@sagong/api/access";
import type { RunningApiServer, StartApiServerOptions } from "@sagong/apiserver";
import type { ComponentDependencies, RunningComponent } from "@sagong/client/controller";
import { openServiceAccountKey } from "@sagong/client/pki";
import { startCleanupControllers, startControllerManager } from "@sagong/controllers";
import type { DaemonDependencies } from "../daemon/run-daemon.ts";
import type { EnvtestSettings } from "./envtest-settings.ts";

interface Dependencies extends DaemonDependencies {
  readonly api: RunningApiServer;
  readonly options: StartApiServerOptions;
}

const groups = ["system:authenticated"];

/** Returns the components in the order of their start. */
export async function startControllers(
  { controllers, nodes: count }: EnvtestSettings,
  { api, options, ...surroundings }: Dependencies,
): Promise<readonly RunningComponent[]> {
  const manager = { name: "system:kube-controller-manager", groups };
  const asManager: ComponentDependencies = {
    ...surroundings,
    client: api.inProcessClient(manager),
    clientFor: (name) => api.inProcessClient(controllerUser(name), manager),
  };
  if (controllers === "cleanup") return [await startCleanupControllers(asManager)];
  const { startScheduler } = await import("@sagong/scheduler");
  const { startSimulatedNodes } = await import("@sagong/controllers/simulated-nodes");
  await api.bootstrapped;
  const { clock, logger } = surroundings;
  const nodes = await startSimulatedNodes({ client: api.inProcessClient(), count, clock, logger });
  const signingKey = options.authentication?.serviceAccounts?.signingKey;
  const settings = {
    identity: "envtest",
    rootCa: () => api.pki.ca,
    signing: { authority: () => api.pki.authority },
    openTokenKey: () =>
      signingKey === undefined
        ? openServiceAccountKey(options.pkiDir)
        : createPrivateKey(signingKey),
  };
  const client = api.inProcessClient({ name: "system:kube-scheduler", groups });
  return [
    nodes,
    startScheduler({ identity: "envtest" }, { ...surroundings, client }),
    startControllerManager({ ...settings, addOns: controllerAddOns() }, asManager),
  ];
}
