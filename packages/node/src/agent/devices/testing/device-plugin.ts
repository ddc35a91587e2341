/** A small device plug-in, similar to those of vendors. */
import { join } from "node:path";
import {
  DevicePluginService,
  type ListAndWatchResponse,
  RegistrationService,
} from "@sagong/api/gen/grpc/device-plugin";
import { createChannel, createServer, implement, Outbox } from "@sagong/rpc";

export interface DevicePluginOptions {
  readonly resource: string;
  /** Data folder of the node agent. */
  readonly dataDir: string;
  /** Maps each device id to its health. */
  readonly devices: Readonly<Record<string, string>>;
}

export interface DevicePlugin {
  /** Devices for which PreStartContainer was called. */
  readonly started: readonly string[];
  /** Sends a new list of devices. */
  sendDevices(devices: Readonly<Record<string, string>>): void;
  stop(): Promise<void>;
}

export async function startDevicePlugin(options: DevicePluginOptions): Promise<DevicePlugin> {
  const { resource, dataDir } = options;
  const folder = join(dataDir, "device-plugins");
  const endpoint = `${resource.replaceAll("/", "-")}.sock`;
  const started: string[] = [];
  let { devices } = options;
  const watchers = new Set<Outbox<ListAndWatchResponse>>();
  const list = (): ListAndWatchResponse => ({
    devices: Object.entries(devices).map(([id, health]) => ({ id, health })),
  });
  const service = implement(DevicePluginService, {
    listAndWatch: () => {
      const outbox = new Outbox<ListAndWatchResponse>({ onClosed: () => watchers.delete(outbox) });
      watchers.add(outbox);
      outbox.send([list()]);
      return outbox;
    },
    allocate: ({ containerRequests }) => ({
      containerResponses: containerRequests.map(({ devicesIds }) => ({
        envs: [{ key: "VISIBLE_DEVICES", value: devicesIds.join(",") }],
        cdiDevices: [],
      })),
    }),
    preStartContainer: ({ devicesIds }) => {
      started.push(...devicesIds);
      return {};
    },
  });
  const server = createServer({ services: [service] });
  await server.listen({ host: "", port: 0, path: join(folder, endpoint) });
  const kubelet = createChannel({ endpoint: `unix:${join(folder, "kubelet.sock")}` });
  await kubelet.unary(RegistrationService.methods.register, {
    version: "v1beta1",
    endpoint,
    resourceName: resource,
    options: { preStartRequired: true, getPreferredAllocationAvailable: false },
  });
  await kubelet.close();
  return {
    started,
    sendDevices: (now) => {
      devices = now;
      for (const watcher of watchers) watcher.send([list()]);
    },
    stop: () => server.close(0),
  };
}
