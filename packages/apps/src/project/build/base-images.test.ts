import { expect, it } from "vitest";
import { baseImages, hasBindMounts, isSameImage } from "./base-images.ts";

const BUILD = {
  args: [{ name: "TAG", value: "22", isSecret: false }],
  contexts: { os: "docker-image://alpine:3" },
  serviceContexts: {},
};

it("finds a Dockerfile's base images, and ignores build stages and named contexts", () => {
  const dockerfile = `ARG TAG=20
ARG KIND
# FROM comment
from --platform=$BUILDPLATFORM \\
  node:\${TAG}-\${KIND:-slim} AS Build
FROM os
COPY --from=build /a /a
COPY --from=0 /a /a
COPY --chown=1 --from=tools:1 /b /b
RUN --mount=type=bind,from=data,target=/d ls
FROM scratch`;
  const names = ["node:22-slim", "tools:1", "data", "alpine:3"];
  expect(baseImages(BUILD, dockerfile)).toEqual({ names, isComplete: true });
});

it("reports when it cannot determine a base image", () => {
  expect(baseImages(BUILD, "ARG A=a.b\nFROM ${A%.*}").isComplete).toBe(false);
});

it("ignores the registry prefix that builders add when it compares image names", () => {
  expect(isSameImage("base", "localhost/base:latest")).toBe(true);
  expect(isSameImage("node:22", "docker.io/library/node:22")).toBe(true);
  expect(isSameImage("node:22", "node:20")).toBe(false);
});

it("distinguishes file mounts from cache and secret mounts", () => {
  expect(hasBindMounts("RUN --mount=target=/src make")).toBe(true);
  expect(hasBindMounts("RUN --mount=type=cache,target=/c --mount=id=a,type=secret a")).toBe(false);
});
