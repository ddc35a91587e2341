import { describe, expect, it } from "vitest";
import { container, importInMemory, pod } from "../testing/imported.ts";

const project = (settings: string): string => `services: {web: {image: a, ${settings}}}`;

describe("the settings of a service", () => {
  it.each([
    ["platform: linux/x86_64", pod({ nodeSelector: { "kubernetes.io/arch": "amd64" } })],
    ["platform: aarch64", pod({ nodeSelector: { "kubernetes.io/arch": "arm64" } })],
    ["stop_signal: quit", container({ lifecycle: { stopSignal: "SIGQUIT" } })],
    [
      "stop_signal: '2'",
      pod({ os: { name: "linux" }, containers: [{ lifecycle: { stopSignal: "SIGINT" } }] }),
    ],
    ["cpu_quota: 50000", container({ resources: { limits: { cpu: "500m" } } })],
    ["gpus: [{count: 2}]", container({ resources: { limits: { "nvidia.com/gpu": "2" } } })],
    ["dns_search: ['', A.example.]", pod({ dnsConfig: { searches: ["a.example"] } })],
    ["tmpfs: '/a:ro,size=1g'", pod({ volumes: [{ emptyDir: { sizeLimit: "1Gi" } }] })],
  ])("are converted for %s", (settings, expected) => {
    const { objects, losses } = importInMemory(project(settings));
    expect(objects["Deployment/web"]).toMatchObject(expected);
    expect(losses).toEqual([]);
  });

  it.each([
    ["sysctls: {kernel.msgmax: 9}", "securityContext", "nodes refuse pods that set it"],
    ["platform: wasi/wasm", "nodeSelector", "no node runs wasi/wasm"],
    ["platform: linux/amd64", "nodeSelector", "the image for arm64 is used"],
  ])("omit %s, because the pod could not start with it", (settings, field, warning) => {
    const live = { volumesFolder: "/volumes", architecture: "arm64" };
    const { objects, losses } = importInMemory(project(settings), { live });
    expect(objects["Deployment/web"]).not.toHaveProperty(`spec.template.spec.${field}`);
    expect(losses).toEqual([expect.stringContaining(warning)]);
  });

  it("put ulimits and unsafe network sysctls into annotations, which older nodes ignore", () => {
    const settings =
      "ulimits: {nofile: {soft: 1, hard: 2}, memlock: -1}, sysctls: [net.core.somaxconn=9]";
    const { objects, losses } = importInMemory(project(settings));
    const annotations = {
      "sagong.dev/ulimits": "nofile=1:2,memlock=-1:-1",
      "sagong.dev/network-sysctls": "net.core.somaxconn=9",
    };
    expect(objects["Deployment/web"]).toMatchObject({
      spec: { template: { metadata: { annotations } } },
    });
    expect(objects["Deployment/web"]).not.toHaveProperty("spec.template.spec.securityContext");
    expect(losses).toEqual([]);
    expect(() => importInMemory(project("ulimits: {files: 1}"))).toThrow(
      'services.web.ulimits: "files=1:1" is invalid',
    );
  });

  it("report an update order that a StatefulSet ignores", () => {
    const { losses } = importInMemory(
      `${project("volumes: ['data:/v'], deploy: {update_config: {order: start-first}}")}\nvolumes: {data: }`,
    );
    expect(losses).toEqual([
      "services.web.deploy.update_config: applies only to a Deployment, and this is a StatefulSet",
    ]);
  });

  it("keep variables whose names are not valid keys", () => {
    const { objects } = importInMemory({
      "compose.yaml": project("env_file: a.env"),
      "a.env": "A=1\nhosts[0]=b\nx[0]_TOKEN=c",
    });
    const key = "x.91.0.93._TOKEN";
    expect(objects["Secret/web-secrets"]).toMatchObject({ data: { [key]: btoa("c") } });
    expect(objects["Deployment/web"]).toMatchObject(
      container({
        env: [
          { name: "hosts[0]", value: "b" },
          { name: "x[0]_TOKEN", valueFrom: { secretKeyRef: { key } } },
        ],
      }),
    );
  });

  it("mount files from the host if they are too large for apply to store as objects", () => {
    const { objects, losses } = importInMemory({
      "compose.yaml": `${project("volumes: ['./big:/a', './fits:/b'], secrets: [s]")}\nsecrets: {s: {file: fits}}`,
      big: "a".repeat(300_000),
      fits: "a".repeat(250_000),
    });
    expect(objects["Deployment/web"]).toMatchObject(
      pod({
        volumes: [
          { hostPath: { path: "/shop/big" } },
          { configMap: { name: "fits" } },
          { hostPath: { path: "/shop/fits" } },
        ],
      }),
    );
    expect(losses).toHaveLength(2);
  });
});
