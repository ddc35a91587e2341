import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { containerMounts } from "./container-mounts.ts";
import { prepareVolumes } from "./prepare-volumes.ts";
import type { VolumeContext } from "./volume-context.ts";

describe.each(["local", "hostPath"])("a PersistentVolume with a %s folder", (type) => {
  /** Resolves with the failure's message, or else with `readOnly` of the mount. */
  async function mountWith(mountOptions: readonly string[]): Promise<unknown> {
    const path = mkdtempSync(join(tmpdir(), "sagong-folder-volume-"));
    onTestFinished(() => rmSync(path, { recursive: true }));
    const volume = { metadata: { name: "disk" }, spec: { [type]: { path }, mountOptions } };
    const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data" } }];
    const context = {
      pod: { metadata: { name: "web", namespace: "default" }, spec: { volumes } },
      podDir: join(path, "pods", "web"),
      node: {},
      sources: { requireDevices: async () => {}, volumeOfClaim: async () => volume },
    } as unknown as VolumeContext;
    const [failure] = await prepareVolumes(context);
    if (failure) return failure.message;
    const container = { name: "main", volumeMounts: [{ name: "data", mountPath: "/data" }] };
    // A restarted agent may not reach the API server.
    const offline = { ...context, sources: {} } as VolumeContext;
    return (await containerMounts(container, offline, String))[0]?.readOnly;
  }

  it.each([
    [[], false],
    [["noatime"], false],
    [["ro"], true],
    [["noatime,ro"], true],
    [["ro", "rw"], false],
  ])("with the options %j has readOnly: %s", async (options, readOnly) => {
    expect(await mountWith(options)).toBe(readOnly);
  });

  it.each(["noexec", "nosuid", "nodev", "context=a"])("is refused with %s", async (option) => {
    expect(await mountWith(["ro", option])).toContain(`cannot enforce "${option}"`);
  });
});
