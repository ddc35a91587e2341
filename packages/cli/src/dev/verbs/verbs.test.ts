import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { NAMES, RESTART_POLICY, type ServiceState } from "@sagong/addons/annotations";
import type { PodTemplateSpec } from "@sagong/api/gen/core-v1";
import { containersText, type OneOffOptions, oneOffPod } from "@sagong/apps/dev";
import { defaultDataDir } from "@sagong/apps/project";
import { Option } from "commander";
import { describe, expect, it, onTestFinished } from "vitest";
import { splitVerb } from "./split-verb.ts";

function folderWith(files: Readonly<Record<string, string>>): string {
  const dir = mkdtempSync(join(tmpdir(), "sagong-verbs-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(dir, name)), { recursive: true });
    writeFileSync(join(dir, name), text);
  }
  return dir;
}

describe("splitVerb()", () => {
  const options = ["-d, --detach", "-f, --file <file>", "--test <command>"].map(
    (flags) => new Option(flags),
  );

  it.each([
    ["logs -f api", { verb: "logs", args: ["-f", "api"] }],
    [
      "-f a.yml -fb.yml --file=c.yml logs -f",
      { verb: "logs", args: ["--file=a.yml", "--file=b.yml", "--file=c.yml", "-f"] },
    ],
    ["-d up", { verb: "up", args: ["-d"] }],
    ["--test logs", undefined],
    ["app.yaml logs", undefined],
    ["--help", undefined],
  ])("splits %s", (line, expected) => {
    expect(splitVerb(line.split(" "), { verbs: ["logs", "up"], options })).toEqual(expected);
  });

  it.each([
    ["logs/compose.yaml", "", false],
    ["logs/Chart.yaml", "", false],
    ["logs/app.yaml", "apiVersion: v1", false],
    ["logs", '{"apiVersion": "v1"}', false],
    ["logs/today.json", '{"level": "info"}', true],
    ["logs", "#!/bin/sh", true],
  ])("decides whether the word is a verb if the file %s contains %j: %s", (file, text, isVerb) => {
    const word = join(folderWith({ [file]: text }), "logs");
    expect(splitVerb([word], { verbs: [word], options }) !== undefined).toBe(isVerb);
  });
});

it("defaultDataDir() returns the project's data folder, even from a subfolder", () => {
  const dir = folderWith({ "compose.yaml": "", "src/a.js": "", "k8s/a.yaml": "apiVersion: v1" });
  expect(defaultDataDir(join(dir, "src"))).toBe(join(dir, ".sagong"));
  expect(defaultDataDir(join(dir, "k8s"))).toBe(join(dir, "k8s/.sagong"));
});

describe("ps", () => {
  const listed = (service: string, state: ServiceState, isOneOff = false) => ({
    service,
    state,
    isOneOff,
    pod: {
      metadata: { name: `${service}-1` },
      spec: { containers: [{ name: service, image: "a" }] },
    },
    ports: service === "web" ? ["localhost:8080->80"] : [],
  });
  const containers = [
    listed("web", { kind: "healthy" }),
    listed("migrate", { kind: "exited", exitCode: 3 }),
    listed("web", { kind: "running" }, true),
  ];
  const flags = { all: false, services: false, format: "table" } as const;

  it("lists running containers, and lists all containers with -a", () => {
    expect(containersText(containers, flags)).toBe(
      "SERVICE   IMAGE   STATUS    PORTS\nweb       a       healthy   localhost:8080->80\n",
    );
    expect(containersText(containers, { ...flags, all: true })).toMatch(
      /migrate +a +exited with code 3\nweb \(run\) /,
    );
  });

  it("prints JSON with the keys of Compose", () => {
    const lines = containersText(containers, { ...flags, all: true, format: "json" })
      .trim()
      .split("\n");
    expect(lines.map((line) => JSON.parse(line))).toMatchObject([
      { Service: "web", State: "running", Health: "healthy" },
      { Service: "migrate", State: "exited", Health: "", ExitCode: 3 },
      { State: "running", Health: "" },
    ]);
  });

  it.each([{}, { services: true }])(
    "escapes annotations so that they cannot inject an output line, with %j",
    (more) => {
      const text = containersText([listed("a\u001b[2J\nFORGED", { kind: "running" })], {
        ...flags,
        ...more,
      });
      expect(text).not.toContain("\u001b");
      expect(text).not.toMatch(/^FORGED/m);
    },
  );
});

describe("oneOffPod()", () => {
  const template: PodTemplateSpec = {
    metadata: {
      labels: { app: "api", tier: "back" },
      annotations: { [RESTART_POLICY]: "always", [NAMES]: "front=api,www" },
    },
    spec: {
      containers: [
        {
          name: "api",
          command: ["init"],
          args: ["serve"],
          env: [{ name: "A", value: "1" }],
          ports: [{ containerPort: 80, hostPort: 80 }],
        },
      ],
    },
  };
  const plain: OneOffOptions = {
    service: "api",
    namespace: "shop",
    label: "l",
    command: [],
    variables: new Map(),
    tty: false,
  };
  const containerOf = (more: Partial<OneOffOptions>) =>
    oneOffPod(template, { ...plain, ...more }).spec?.containers[0];

  it("creates a pod that is not part of the service and never restarts", () => {
    const { metadata, spec } = oneOffPod(template, plain);
    expect(metadata.labels).toEqual({ tier: "back", "sagong.dev/run-by": "l" });
    expect(metadata.annotations).toEqual({
      [NAMES]: "front=api-run",
      "sagong.dev/service": "api",
      "sagong.dev/revision": "run",
    });
    expect(spec?.restartPolicy).toBe("Never");
    expect(spec?.containers[0]).not.toHaveProperty("ports");
  });

  it("replaces the command and variables with literal text", () => {
    expect(containerOf({})).toMatchObject({ command: ["init"], args: ["serve"] });
    expect(
      containerOf({ command: ["echo", "$(A)"], variables: new Map([["A", "$$"]]) }),
    ).toMatchObject({
      command: ["init"],
      args: ["echo", "$$(A)"],
      env: [{ name: "A", value: "$$$$" }],
    });
    const replaced = containerOf({ entrypoint: ["sh"] });
    expect([replaced?.command, replaced?.args]).toEqual([["sh"], undefined]);
  });
});
