import { expect, it } from "vitest";
import { importFiles } from "../import-files.ts";
import { importInMemory, memoryFiles } from "../testing/imported.ts";

function buildOf(texts: Readonly<Record<string, string>>) {
  const paths = Object.keys(texts).filter((name) => name.endsWith(".yaml"));
  const choice = { paths, files: memoryFiles(texts), environment: {}, profiles: [] };
  return importFiles(choice).workloads[0]?.build;
}

const ALL_KEYS = {
  "compose.yaml": `
secrets: {npm: {environment: NPM_TOKEN}, key: {file: key.pem}}
services:
  web:
    pull_policy: build
    build:
      context: https://example.com/shop.git#main:web
      dockerfile_inline: FROM base
      args: [VERSION, NPM_TOKEN, UNSET]
      labels: [team=shop]
      tags: [shop:2]
      target: app
      platforms: [linux/arm64]
      additional_contexts: [docs=./docs, os=docker-image://alpine, base=service:base]
      secrets: [npm, {source: key, target: pem}]
      ssh: [default, deploy=./id]
      network: host
      extra_hosts: {db: [10.0.0.1, "[::1]"]}
      shm_size: 2m
      ulimits: {nproc: 5, nofile: {soft: 1, hard: 2}}
      cache_from: [shop:1]
      no_cache: true
      no_cache_filter: app
      pull: true
  base: {build: base, profiles: [tools]}
`,
  ".env": "VERSION=7\nNPM_TOKEN=hidden\n",
  "key.pem": "",
};

it("reads every key of the `build` section", () => {
  expect(buildOf(ALL_KEYS)).toMatchObject({
    context: "https://example.com/shop.git#main:web",
    dockerfileText: "FROM base",
    args: expect.arrayContaining([
      { name: "VERSION", value: "7", isSecret: false },
      { name: "NPM_TOKEN", value: "hidden", isSecret: true },
    ]),
    labels: { team: "shop" },
    tags: ["shop:2"],
    target: "app",
    platform: "linux/arm64",
    contexts: { docs: "/shop/docs", os: "docker-image://alpine" },
    serviceContexts: { base: { image: "shop-base", build: { context: "/shop/base" } } },
    secrets: [
      { id: "npm", value: "hidden" },
      { id: "pem", file: "/shop/key.pem" },
    ],
    ssh: ["default", "deploy=/shop/id"],
    network: "host",
    extraHosts: ["db:10.0.0.1", "db:::1"],
    shmBytes: 2 * 1024 * 1024,
    ulimits: ["nproc=5:5", "nofile=1:2"],
    cacheFrom: ["shop:1"],
    usesCache: false,
    uncachedStages: ["app"],
    pullsBases: true,
    isAlwaysBuilt: true,
  });
  const { losses, notes } = importInMemory(ALL_KEYS);
  expect(losses).toEqual([]);
  expect(notes.join()).toContain("sagong import --build");
  expect(notes.join()).not.toContain("hidden");
});

it("keeps the build context if an override file does not set a context", () => {
  const build = buildOf({
    "a.yaml": "services: {web: {build: web}}",
    "b.yaml": "services: {web: {build: {target: dev}}}",
  });
  expect(build).toMatchObject({ context: "/shop/web", target: "dev" });
});

it.each([
  "cache_to: [type=inline]",
  "entitlements: [network.host]",
  "privileged: true",
  "isolation: hyperv",
  "provenance: true",
  "sbom: true",
  "network: backend",
  "platforms: [linux/amd64, linux/arm64]",
])("warns about build.%s", (line) => {
  const { losses } = importInMemory(`services: {web: {build: {${line}}}}`);
  expect(losses).toEqual([expect.stringContaining(`services.web.build.${line.split(":")[0]}: `)]);
});

it.each([
  ["shm_size: big", 'shm_size is "big", expected a size'],
  ["secrets: [npm]", "npm"],
  ["additional_contexts: {a: 'service:web'}", "web"],
  ["dockerfile: D, dockerfile_inline: FROM a", "dockerfile_inline"],
])("refuses build with %s", (line, message) => {
  expect(() => importInMemory(`services: {web: {build: {${line}}}}`)).toThrow(message);
});
