/**
 * A small driver for resource claims, similar to those of vendors. Each device sets an environment
 * variable.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Claim, DraPluginService } from "@sagong/api/gen/grpc/dra";
import {
  RegistrationService,
  type RegistrationStatus,
} from "@sagong/api/gen/grpc/plugin-registration";
import { createServer, implement } from "@sagong/rpc";

export interface DeviceDriverOptions {
  readonly name: string;
  /** Data folder of the node agent. */
  readonly dataDir: string;
  readonly cdiFolder: string;
  readonly versions?: readonly string[];
}

export interface DeviceDriver {
  /** Calls in their order: `prepare CLAIM` and `unprepare CLAIM`. */
  readonly calls: readonly string[];
  /** The node agent's response to the registration. */
  readonly status: () => RegistrationStatus | undefined;
  /**
   * The error that the driver returns for every claim. If empty, the driver prepares claims
   * normally.
   */
  error: string;
  stop(): Promise<void>;
}

export async function startDeviceDriver({
  name,
  dataDir,
  cdiFolder,
  versions = ["v1.DRAPlugin"],
}: DeviceDriverOptions): Promise<DeviceDriver> {
  const calls: string[] = [];
  let status: RegistrationStatus | undefined;
  const folder = join(dataDir, "plugins", name);
  mkdirSync(folder, { recursive: true });
  mkdirSync(cdiFolder, { recursive: true });
  const endpoint = join(folder, "dra.sock");
  const prepare = ({ uid, name: claim }: Claim): object => {
    calls.push(`prepare ${claim}`);
    if (driver.error !== "") return { key: uid, value: { devices: [], error: driver.error } };
    const devices = [{ name: claim, containerEdits: { env: [`DEVICE_OF=${claim}`] } }];
    const containerEdits = { env: [`DRIVER=${name}`] };
    const specification = { cdiVersion: "0.6.0", kind: `${name}/device`, devices, containerEdits };
    writeFileSync(join(cdiFolder, `${claim}.json`), JSON.stringify(specification));
    const device = { requestNames: [], poolName: "pool", deviceName: "one" };
    const prepared = [{ ...device, cdiDeviceIds: [`${name}/device=${claim}`] }];
    return { key: uid, value: { devices: prepared, error: "" } };
  };
  const service = implement(DraPluginService, {
    // Cast to the generated type.
    nodePrepareResources: ({ claims }) => ({ claims: claims.map(prepare) as [] }),
    nodeUnprepareResources: ({ claims }) => {
      calls.push(...claims.map((claim) => `unprepare ${claim.name}`));
      return { claims: claims.map(({ uid }) => ({ key: uid, value: { error: "" } })) };
    },
  });
  const registration = implement(RegistrationService, {
    getInfo: () => ({ type: "DRAPlugin", name, endpoint, supportedVersions: versions }),
    notifyRegistrationStatus: (told) => {
      status = told;
      return {};
    },
  });
  const servers = [service, registration].map((one) => createServer({ services: [one] }));
  const paths = [endpoint, join(dataDir, "plugins_registry", `${name}-reg.sock`)];
  for (const [i, path] of paths.entries()) {
    await servers[i]?.listen({ host: "", port: 0, path });
  }
  const driver: DeviceDriver = {
    calls,
    status: () => status,
    error: "",
    stop: async () => {
      // Closing a server removes its socket.
      await Promise.all(servers.map((server) => server.close(0)));
    },
  };
  return driver;
}
