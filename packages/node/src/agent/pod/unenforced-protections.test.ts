import type { Pod } from "@sagong/api/gen/core-v1";
import { describe, expect, it } from "vitest";
import type { ContainerConfig } from "../runtime/model/container-config.ts";
import { checkHostProtections } from "./unenforced-protections.ts";

const volumes = [
  { name: "data", persistentVolumeClaim: { claimName: "data" } },
  { name: "token", projected: {} },
];
const pod: Pod = { metadata: {}, spec: { containers: [], volumes } };
const volumeMounts = volumes.map(({ name }) => ({ name, mountPath: `/${name}` }));
const mountOf = (name: string) => ({ containerPath: `/${name}`, hostPath: name, readOnly: true });

function check(parts: Partial<ContainerConfig>, ignoresReadOnly = false): readonly string[] {
  const config = { image: "host", mounts: [], ...parts } as ContainerConfig;
  const securityFields = ["capabilities"];
  const features = { unpacksImages: false, scheme: "process", securityFields, ignoresReadOnly };
  return checkHostProtections(pod, { name: "c", volumeMounts }, { config, features });
}

describe("checkHostProtections()", () => {
  const mounts = [mountOf("data"), mountOf("token")];

  it("accepts what the node enforces, and the pod's own copies of files", () => {
    const capabilities = { add: [], drop: ["ALL"] };
    expect(check({ mounts, security: { capabilities } })).toEqual([]);
    expect(check({ mounts: [mountOf("token")] }, true)).toEqual([]);
  });

  it("refuses the image host if a protection would have no effect", () => {
    expect(() => check({ mounts, security: { readOnlyRootFilesystem: true } }, true)).toThrow(
      "cannot enforce readOnlyRootFilesystem, readOnly of the mount at /data for",
    );
    const again = { containerPath: "/again", hostPath: "data", readOnly: false };
    expect(() => check({ mounts: [...mounts, again] })).toThrow("the mount at /data");
  });

  it("only lists the mounts if the user has chosen processes for another image", () => {
    const security = { readOnlyRootFilesystem: true };
    expect(check({ image: "nginx", mounts, security }, true)).toEqual([
      "readOnly of the mount at /data",
    ]);
  });
});
