import { describe, expect, it } from "vitest";
import type { FileAccess } from "./source/source-files.ts";
import { container, importInMemory, memoryFiles, pod } from "./testing/imported.ts";

const LIVE = { live: { volumesFolder: "/data" } };
const annotated = (annotations: object): object => ({
  spec: { template: { metadata: { annotations } } },
});
const service = (fields: string, rest = ""): string =>
  `services: {a: {image: x, ${fields}}}\n${rest}`;

describe("the user of a service", () => {
  it.each([
    ["web", "web", undefined],
    ["web:logs", "web:logs", undefined],
    ["101:logs", "101:logs", { runAsUser: 101 }],
    ["web:7", "web:7", { runAsGroup: 7 }],
    ["root:root", "0:0", { runAsUser: 0, runAsGroup: 0 }],
  ])("converts %s", (user, annotation, securityContext) => {
    const { objects, losses } = importInMemory(service(`user: "${user}"`));
    expect(losses).toEqual([]);
    expect(objects["Deployment/a"]).toMatchObject(annotated({ "sagong.dev/user": annotation }));
    expect(objects["Deployment/a"]).toMatchObject(
      container(securityContext ? { securityContext } : {}),
    );
  });

  it("is root if $UID and $GID are not set", () => {
    expect(importInMemory(service('user: ":"')).objects["Deployment/a"]).toMatchObject(
      container({ securityContext: { runAsUser: 0 } }),
    );
  });

  it("has supplementary groups by id and by name", () => {
    const { objects, notes } = importInMemory(service("group_add: [audio, 7, video]"));
    expect(objects["Deployment/a"]).toMatchObject(
      annotated({ "sagong.dev/group-add": "audio,video" }),
    );
    expect(objects["Deployment/a"]).toMatchObject(
      pod({ securityContext: { supplementalGroups: [7] } }),
    );
    expect(notes).toContainEqual(expect.stringContaining("group_add: has a name"));
  });

  it.each(["a:b:c", "-1", "4294967296"])("refuses %s", (user) => {
    expect(() => importInMemory(service(`user: "${user}"`))).toThrow(
      `services.a.user is "${user}", expected a name or an id`,
    );
  });
});

describe("the secrets and configs of a service", () => {
  it("applies uid, gid and mode to files that come from a variable or from inline content", () => {
    const text = service(
      'secrets: [{source: s, uid: "101", mode: 0400}], configs: [{source: c, target: etc/c}]',
      "secrets: {s: {environment: S}}\nconfigs: {c: {content: x}}",
    );
    const found = importInMemory(text, { environment: { S: "1" } }).objects["Deployment/a"];
    expect(found).toMatchObject(annotated({ "sagong.dev/volume-owners": "s=101:0" }));
    expect(found).toMatchObject(
      pod({
        containers: [{ volumeMounts: [{ mountPath: "/etc/c" }, { mountPath: "/run/secrets/s" }] }],
        volumes: [{ configMap: { defaultMode: 0o444 } }, { secret: { defaultMode: 0o400 } }],
      }),
    );
  });

  it("keeps the owner and mode of a file, and warns about its uid", () => {
    const texts = {
      "compose.yaml": service('secrets: [{source: s, uid: "5"}]', "secrets: {s: {file: key}}"),
      key: "1",
    };
    const access: FileAccess = { uid: 1000, gid: 100, mode: 0o100600 };
    const files = { ...memoryFiles(texts), accessOf: () => access };
    const { objects, losses } = importInMemory(texts, { files });
    expect(objects["Deployment/a"]).toMatchObject(
      annotated({ "sagong.dev/volume-owners": "s=1000:100" }),
    );
    expect(objects["Deployment/a"]).toMatchObject(
      pod({ volumes: [{ secret: { defaultMode: 0o600 } }] }),
    );
    expect(losses).toEqual([expect.stringContaining("secrets[0].uid: is ignored for a file")]);
  });
});

describe("the volumes of a service", () => {
  it("copies the image's files into volumes, except with nocopy", () => {
    const text = service(
      'volumes: ["db:/d", /www, "./new:/new", {type: volume, source: ex, target: /e, volume: {nocopy: true}}], tmpfs: /run',
      "volumes: {db: {}, ex: {}}",
    );
    const copied = { "sagong.dev/copy-from-image": "/d,/www" };
    expect(importInMemory(text).objects["StatefulSet/a"]).toMatchObject(annotated(copied));
    expect(importInMemory(text, LIVE).objects["Deployment/a"]).toMatchObject(
      annotated({ ...copied, "sagong.dev/image-volumes": "true" }),
    );
  });

  it("gives an anonymous volume a claim, unless the service is ephemeral", () => {
    const fields = "volumes: [/state], tmpfs: /run";
    expect(importInMemory(service(fields)).objects["StatefulSet/a"]).toMatchObject({
      spec: { volumeClaimTemplates: [{ metadata: { name: "a--state" } }] },
    });
    const { objects, losses } = importInMemory(service(`${fields}, x-ephemeral: true`));
    expect(objects["Deployment/a"]).toMatchObject(
      pod({ volumes: [{ emptyDir: {} }, { emptyDir: { medium: "Memory" } }] }),
    );
    expect(losses).toEqual([]);
  });

  it("mounts the volumes of other services, including anonymous volumes", () => {
    const { objects } = importInMemory(`
services:
  a: {image: x, volumes: [/www, "db:/d"]}
  b: {image: x, volumes_from: ["a:ro"], volumes: ["ex:/d"]}
  c: {image: x, volumes_from: [b]}
volumes: {db: {}, ex: {}}`);
    expect(objects["PersistentVolumeClaim/a-www"]).toBeDefined();
    expect(objects["Deployment/c"]).toMatchObject(
      container({
        volumeMounts: [
          { name: "a-www", mountPath: "/www", readOnly: true },
          { name: "ex", mountPath: "/d" },
        ],
      }),
    );
  });

  it("shares a volume with other projects only if it has a name or is external", () => {
    const text = service(
      'volumes: ["own:/1", "named:/2", "old:/3"]',
      "volumes: {own: {}, named: {name: all}, old: {external: true}}",
    );
    const volumeName = (name: string, isShared: boolean): string =>
      isShared ? name : `shop_${name}`;
    const { objects, losses } = importInMemory(text, { live: { ...LIVE.live, volumeName } });
    const volumes = ["shop_own", "all", "old"].map((name) => ({
      hostPath: { path: `/data/${name}` },
    }));
    expect(objects["Deployment/a"]).toMatchObject(pod({ volumes }));
    expect(losses).toEqual([expect.stringContaining("volumes.old: is external")]);
  });

  it.each([
    [
      "volumes: [{type: volume, target: /a, volume: {subpath: ../b}}]",
      'volume.subpath is "../b", expected a relative path',
    ],
    [
      "volumes: [{type: bind, source: ./b, target: /a, bind: {create_host_path: false}}]",
      'source is "/shop/b", expected an existing path',
    ],
  ])("refuses %s", (fields, message) => {
    expect(() => importInMemory(service(fields), LIVE)).toThrow(message);
  });
});

describe("the anonymous volumes of an import", () => {
  const options = { imageVolumes: () => ["/state/", "/www/cache"] };
  const convert = (fields: string) =>
    importInMemory(service(`volumes: [/www], ${fields}`), options).objects;

  it("are claims of each replica", () => {
    const volumeClaimTemplates = ["a--www", "a--state"].map((name) => ({ metadata: { name } }));
    expect(convert("scale: 2")["StatefulSet/a"]).toMatchObject({ spec: { volumeClaimTemplates } });
  });

  it("are claims of a job", () => {
    expect(Object.keys(convert('restart: "no"'))).toEqual(
      expect.arrayContaining([
        "Job/a",
        "PersistentVolumeClaim/a--www",
        "PersistentVolumeClaim/a--state",
      ]),
    );
  });

  it("are refused in a global service, unless it is ephemeral", () => {
    expect(() => convert("deploy: {mode: global}")).toThrow(/\/www, \/state\. .* x-ephemeral/);
    expect(convert("deploy: {mode: global}, x-ephemeral: true")["DaemonSet/a"]).toBeDefined();
  });
});
