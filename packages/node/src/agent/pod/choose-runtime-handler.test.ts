import type { Container } from "@sagong/api/gen/core-v1";
import { describe, expect, it } from "vitest";
import type { RuntimeFeatures, RuntimeHandler } from "../runtime/runtime.js";
import { chooseRuntimeHandler } from "./choose-runtime-handler.js";

const handler = (unpacksImages: boolean): RuntimeHandler => ({
  features: { unpacksImages, scheme: "x", securityFields: [] } satisfies RuntimeFeatures,
});
const [processes, images] = [handler(false), handler(true)];
const handlers = new Map([
  ["process", processes],
  ["oci", images],
]);
const IMAGES = { ...images, handlers };
const IMAGES_IF_THERE = { ...IMAGES, fallbackHandler: "process" };
const PROCESSES = { ...processes, handlers };

const choose = (
  runtime: typeof IMAGES,
  containers: readonly Omit<Container, "name">[],
  ofClass?: string,
) =>
  chooseRuntimeHandler(
    { metadata: {}, spec: { containers: containers.map((one) => ({ name: "c", ...one })) } },
    { runtime, ofClass, isProgram: (word) => word === "echo" },
  );

describe("chooseRuntimeHandler()", () => {
  it.each<[string, Omit<Container, "name">]>([
    ["a command", { image: "nginx", command: ["echo"] }],
    ["arguments that are a command", { image: "busybox", args: ["echo", "hello"] }],
    [
      "a program in a volume",
      {
        image: "node",
        command: ["$(SAGONG_ROOT)/app/run"],
        volumeMounts: [{ name: "app", mountPath: "/app" }],
      },
    ],
    [
      "a program in a volume, by relative path",
      { image: "node", command: ["app/run"], volumeMounts: [{ name: "app", mountPath: "/app/" }] },
    ],
  ])(
    "falls back to host processes if the image is missing and the container specifies %s",
    (_, container) => {
      expect(choose(IMAGES_IF_THERE, [container])).toEqual({
        handler: undefined,
        fallback: "process",
      });
      expect(choose(IMAGES, [container])).toEqual({ handler: undefined });
    },
  );

  it("waits for the image if any container's command is missing on the machine", () => {
    for (const other of [
      { image: "nginx" },
      { image: "nginx", args: ["--port=80"] },
      { image: "nginx", command: ["/app/run"] },
    ]) {
      const containers = [{ image: "a", command: ["echo"] }, other];
      expect(choose(IMAGES_IF_THERE, containers)).toEqual({ handler: undefined });
    }
  });

  it('runs pods whose image is "host" as processes', () => {
    expect(choose(IMAGES_IF_THERE, [{ image: "host", command: ["sh"] }])).toEqual({
      handler: "process",
    });
    expect(choose(IMAGES, [{ image: "host:1" }])).toEqual({ handler: "process" });
  });

  it("uses images if a command is missing, even when processes are preferred", () => {
    expect(choose(PROCESSES, [{ image: "nginx", command: ["sh"] }])).toEqual({});
    expect(choose(PROCESSES, [{ image: "busybox", args: ["echo", "hello"] }])).toEqual({});
    expect(choose(PROCESSES, [{ image: "nginx", args: ["--port=80"] }]).handler).toBe("oci");
    expect(choose(PROCESSES, [{ image: "a", command: ["sh"] }, { image: "nginx" }]).handler).toBe(
      "oci",
    );
    expect(choose(PROCESSES, [{ image: "host" }])).toEqual({});
  });

  it("follows the pod's runtime class", () => {
    expect(choose(IMAGES_IF_THERE, [{ image: "nginx", command: ["echo"] }], "process")).toEqual({
      handler: "process",
    });
  });
});
