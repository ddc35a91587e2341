import type { Container } from "@sagong/api/gen/core-v1";
import { describe, expect, it } from "vitest";
import type { RuntimeFeatures, RuntimeHandler } from "../runtime/runtime.ts";
import { chooseRuntimeHandler, explainWrongRuntime } from "./choose-runtime-handler.ts";

const handler = (unpacksImages: boolean): RuntimeHandler => ({
  features: { unpacksImages, scheme: "x", securityFields: [] } satisfies RuntimeFeatures,
});
const [processes, images] = [handler(false), handler(true)];
const handlers = new Map([
  ["process", processes],
  ["oci", images],
]);
const IMAGES = { ...images, handlers };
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
  it("chooses images even if the machine has the command, or another image is host", () => {
    const echo = { image: "nginx", command: ["echo"] };
    expect(choose(IMAGES, [echo])).toBeUndefined();
    expect(choose(IMAGES, [{ ...echo, image: "host" }, echo])).toBeUndefined();
  });

  it('runs pods whose image is "host" as processes', () => {
    expect(choose(IMAGES, [{ image: "host", command: ["sh"] }, { image: "host:1" }])).toBe(
      "process",
    );
  });

  it("uses images if a command is missing, even when processes are preferred", () => {
    expect(choose(PROCESSES, [{ image: "nginx", command: ["sh"] }])).toBeUndefined();
    expect(choose(PROCESSES, [{ image: "busybox", args: ["echo", "hello"] }])).toBeUndefined();
    expect(choose(PROCESSES, [{ image: "nginx", args: ["--port=80"] }])).toBe("oci");
    expect(choose(PROCESSES, [{ image: "a", command: ["sh"] }, { image: "nginx" }])).toBe("oci");
    expect(choose(PROCESSES, [{ image: "host" }])).toBeUndefined();
  });

  it("follows the pod's runtime class", () => {
    expect(choose(IMAGES, [{ image: "nginx", command: ["echo"] }], "process")).toBe("process");
  });
});

describe("explainWrongRuntime()", () => {
  const onlyHost = { ...processes.features, whyOnlyHostImage: "it needs runc" };
  const explain = (image: string, features: RuntimeFeatures, ofClass?: string) =>
    explainWrongRuntime(
      { metadata: {}, spec: { containers: [], runtimeClassName: ofClass } },
      { name: "c", image },
      { handler: ofClass ?? "process", features },
    );

  it("allows a host process only by a choice of the user", () => {
    expect(explain("host", onlyHost)).toBeUndefined();
    expect(explain("nginx", processes.features)).toBeUndefined();
    expect(explain("nginx", onlyHost, "process")).toBeUndefined();
    expect(explain("nginx", onlyHost)).toMatch(/needs runc.*"host".*--container-runtime=process/);
    expect(explain("nginx", onlyHost, "gvisor")).toContain("needs runc");
  });

  it('refuses the image "host" among other images, so that no registry is asked for it', () => {
    expect(explain("nginx", images.features)).toBeUndefined();
    expect(explain("host", images.features)).toContain("for all containers of the pod");
  });
});
