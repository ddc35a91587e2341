import { join } from "node:path";
import { NODES, type ObjectKey, PODS, RESOURCE_CLAIMS } from "@sagong/api";
import type { Container, Pod } from "@sagong/api/gen/core-v1";
import { consumerOf } from "@sagong/api/types";
import {
  type AgentCluster,
  eventually,
  openAgentCluster,
  PROCESS_TEST_TIMEOUT_MS,
} from "@sagong/fixtures/agent-cluster";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import {
  type DeviceDriver,
  startDeviceDriver,
} from "../src/agent/devices/testing/device-driver.ts";
import { startDevicePlugin } from "../src/agent/devices/testing/device-plugin.ts";

vi.setConfig({ testTimeout: PROCESS_TEST_TIMEOUT_MS, hookTimeout: PROCESS_TEST_TIMEOUT_MS });

const DRIVER = "gpu.example.com";
let cluster: AgentCluster;
beforeAll(async () => {
  cluster = await openAgentCluster({ podCidr: "127.106.0.0/16", cdiFolder: "cdi" });
});
afterAll(() => cluster.close());

const startDriver = (versions?: readonly string[]): Promise<DeviceDriver> =>
  startDeviceDriver({
    name: DRIVER,
    dataDir: cluster.dataDir,
    cdiFolder: join(cluster.dataDir, "cdi"),
    ...(versions ? { versions } : {}),
  });
const waitForRegistration = (driver: DeviceDriver): Promise<void> =>
  eventually(() => expect(driver.status()?.pluginRegistered).toBe(true));
const logOf = (pod: string, text: string): Promise<void> =>
  eventually(async () => expect(await cluster.log(pod, "main")).toBe(text));

/** Runs a pod whose claim is allocated one of the driver's devices, as the scheduler would do. */
async function runWithClaim(name: string, command: readonly string[]): Promise<Pod> {
  const key = { namespace: "default", name: `${name}-gpu` };
  const requests = [{ name: "gpu", exactly: { deviceClassName: "gpu" } }];
  await cluster.client.create(RESOURCE_CLAIMS, { metadata: key, spec: { devices: { requests } } });
  const resources = { claims: [{ name: "device" }] };
  const pod = await cluster.run(name, [{ name: "main", command, resources }], {
    restartPolicy: "Never",
    resourceClaims: [{ name: "device", resourceClaimName: key.name }],
  });
  await allocateClaim(key, pod);
  return pod;
}

async function allocateClaim(key: ObjectKey, pod: Pod): Promise<void> {
  const results = [{ request: "gpu", driver: DRIVER, pool: "pool", device: "one" }];
  const status = { allocation: { devices: { results } }, reservedFor: [consumerOf(pod)] };
  await cluster.client.patch(
    RESOURCE_CLAIMS,
    key,
    { status },
    { type: "merge", subresource: "status" },
  );
}

describe("devices of a node", () => {
  it("a driver prepares a claim before its pod starts, and unprepares it afterwards", async () => {
    const driver = await startDriver();
    await waitForRegistration(driver);
    driver.error = "the device is hot";
    await runWithClaim("brief", ["sh", "-c", 'echo "$DRIVER $DEVICE_OF"']);
    await eventually(async () =>
      expect(await cluster.events("brief")).toContain(
        "FailedPrepareDynamicResources: Failed to prepare dynamic resources: prepare dynamic resources: NodePrepareResources failed for ResourceClaim brief-gpu: the device is hot",
      ),
    );
    expect(driver.calls).not.toContain("unprepare brief-gpu");
    driver.error = "";
    await logOf("brief", `${DRIVER} brief-gpu\n`);
    // The pod has ended, but its object still exists.
    await eventually(() => expect(driver.calls.at(-1)).toBe("unprepare brief-gpu"));
    await driver.stop();
  });

  it("a container gets the devices of its extended resource from the scheduler's claim", async () => {
    const driver = await startDriver();
    await waitForRegistration(driver);
    const { client } = cluster;
    const key = { namespace: "default", name: "extended" };
    const resourceName = "deviceclass.resource.kubernetes.io/gpu";
    const resources = { limits: { [resourceName]: "1" } };
    const main = { name: "main", command: ["sh", "-c", "echo $DEVICE_OF"], resources };
    const pod = await cluster.run(key.name, [main], { restartPolicy: "Never", nodeName: "" });
    const requests = [{ name: "gpu", exactly: { deviceClassName: "gpu" } }];
    await client.create(RESOURCE_CLAIMS, { metadata: key, spec: { devices: { requests } } });
    await allocateClaim(key, pod);
    const requestMappings = [{ containerName: "main", resourceName, requestName: "gpu" }];
    const status = {
      extendedResourceClaimStatus: { resourceClaimName: key.name, requestMappings },
    };
    await client.patch(PODS, key, { status }, { type: "merge", subresource: "status" });
    const binding = { metadata: key, target: { name: "node-1" } };
    await client.createSubresource(PODS, key, "binding", binding);
    await logOf(key.name, "extended\n");
    await eventually(() => expect(driver.calls.at(-1)).toBe("unprepare extended"));
    expect((await client.get(PODS, key)).status).toMatchObject(status);
    await driver.stop();
  });

  it("a pod waits for its driver, and its claim is unprepared even after an agent restart", async () => {
    await runWithClaim("long", ["sleep", "1000"]);
    await eventually(async () =>
      expect(await cluster.events("long")).toContain(
        `FailedPrepareDynamicResources: Failed to prepare dynamic resources: prepare dynamic resources: DRA driver ${DRIVER} is not registered`,
      ),
    );
    const driver = await startDriver();
    await cluster.until("long", ({ status }) => expect(status?.phase).toBe("Running"));
    await cluster.restart();
    await cluster.remove("long", 0);
    await cluster.waitUntilGone("long");
    await eventually(() =>
      expect(driver.calls).toEqual(["prepare long-gpu", "unprepare long-gpu"]),
    );
    await driver.stop();
  });

  it("a driver with an unsupported version is rejected with the reason", async () => {
    const driver = await startDriver(["v1alpha3"]);
    await eventually(() =>
      expect(driver.status()).toEqual({
        pluginRegistered: false,
        error: `DRA driver ${DRIVER} supports v1alpha3, expected v1.DRAPlugin`,
      }),
    );
    await driver.stop();
  });

  it("a device plug-in adds a node resource, and each container gets its own devices", async () => {
    const resource = "example.com/gpu";
    const node = async () => (await cluster.client.get(NODES, { name: "node-1" })).status;
    const { dataDir } = cluster;
    const devices = { a: "Healthy", b: "Healthy", c: "Unhealthy" };
    const plugin = await startDevicePlugin({ resource, dataDir, devices });
    await eventually(async () => {
      expect((await node())?.capacity?.[resource]).toBe("3");
      expect((await node())?.allocatable?.[resource]).toBe("2");
    });
    const main = (command: string): Container => ({
      name: "main",
      command: ["sh", "-c", command],
      resources: { limits: { [resource]: "1" }, requests: { [resource]: "1" } },
    });
    await cluster.run("first", [main("echo $VISIBLE_DEVICES; exec sleep 1000")]);
    await logOf("first", "a\n");
    await cluster.run("second", [main("echo $VISIBLE_DEVICES; exec sleep 1000")]);
    await logOf("second", "b\n");
    expect(plugin.started).toEqual(["a", "b"]);
    await cluster.remove("first", 0);
    await cluster.waitUntilGone("first");
    await cluster.run("third", [main("echo $VISIBLE_DEVICES; exec sleep 1000")]);
    await logOf("third", "a\n");
    plugin.sendDevices({ a: "Healthy" });
    await eventually(async () => expect((await node())?.capacity?.[resource]).toBe("1"));
    await plugin.stop();
    await eventually(async () => expect((await node())?.allocatable?.[resource]).toBe("0"));
  });
});
