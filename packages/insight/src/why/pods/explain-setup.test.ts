/** Failures of programs that a setting of their container explains, and similar ones that none does. */
import { type KubeObject, PODS, SECRETS } from "@sagong/api";
import { describe, expect, it } from "vitest";
import { type Answer, firstCause } from "../answer.ts";
import { CRASHING, NODE, object } from "../testing/given-objects.ts";
import { configMap } from "../testing/given-shop.ts";
import { explainFirstObject } from "../testing/why-of.ts";

const CONTAINER = "spec.containers[0]";

function findCause(line: string, container: object, spec: object, ...more: KubeObject[]): Answer {
  const pod = object(PODS, "web", {
    spec: { nodeName: "a", containers: [{ name: "main", image: "web", ...container }], ...spec },
    status: CRASHING,
  });
  return firstCause(explainFirstObject(PODS, { objects: [pod, NODE, ...more], log: [line] }));
}

describe("a crashing container", () => {
  const mount = { volumeMounts: [{ name: "files", mountPath: "/etc/app" }] };
  const settings = { volumes: [{ name: "files", configMap: { name: "settings" } }] };
  const data = configMap({ "app.ini": "" });

  it("blames the volume, not the root, for a read-only path in a volume", () => {
    const strict = { ...mount, securityContext: { readOnlyRootFilesystem: true } };
    const fieldFor = (path: string) =>
      findCause(`Error: EROFS, open '${path}'`, strict, settings, data).field;
    expect(fieldFor("/etc/app/app.ini")).toBe("spec.containers[0].volumeMounts[0]");
    expect(fieldFor("/etc/apple")).toMatch(/readOnlyRootFilesystem$/);
  });

  it("blames a mount only for files that its config map lacks", () => {
    const causeFor = (file: string) =>
      findCause(`open /etc/app/${file}: no such file`, mount, settings, data);
    expect(causeFor("mime.types").text).toContain("hides the image's files in /etc/app");
    expect(causeFor("app.ini").field).toBe(CONTAINER);
  });

  it("suggests fsGroup only if the pod has none and is not root", () => {
    const volumes = [{ name: "files", ephemeral: {} }];
    const fieldFor = (securityContext: object) =>
      findCause("mkdir /etc/app/x: permission denied", mount, { volumes, securityContext }).field;
    expect(fieldFor({ runAsUser: 7 })).toBe("spec.securityContext.fsGroup");
    expect(fieldFor({ runAsUser: 7, fsGroup: 7 })).not.toBe("spec.securityContext.fsGroup");
    expect(fieldFor({ runAsUser: 0 })).not.toBe("spec.securityContext.fsGroup");
  });

  it("finds a line break after a password, without showing the password", () => {
    const causeFor = (value: string) => {
      const secret = { ...object(SECRETS, "login"), data: { TOKEN: value } };
      return findCause(
        "401 Unauthorized",
        { envFrom: [{ secretRef: { name: "login" } }] },
        {},
        secret,
      );
    };
    const [broken, clean, twoLines] = ["aHVudGVyCg==", "aHVudGVy", "YQpiCg=="];
    expect(causeFor(broken)).toMatchObject({ about: "secret/login", field: "data.TOKEN" });
    expect(JSON.stringify(causeFor(broken))).not.toMatch(/hunter|aHVudGVy/);
    expect([causeFor(clean).field, causeFor(twoLines).field]).toEqual([CONTAINER, CONTAINER]);
  });
});
