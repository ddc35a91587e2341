import { HEALTH_CHECK, RESTART_POLICY, WAIT_FOR } from "@sagong/addons/annotations";
import { describe, expect, it } from "vitest";
import { container, importInMemory } from "../testing/imported.ts";

const annotationsOf = (object: object | undefined): Readonly<Record<string, string>> =>
  (object as { spec: { template: { metadata: { annotations: Record<string, string> } } } }).spec
    .template.metadata.annotations;
const importOne = (keys: string) =>
  importInMemory(`services: {a: {image: i, expose: [80], ${keys}}}`);

describe("restart policies", () => {
  it.each([
    ["tty: false", "no"],
    ['restart: "no"', "no"],
    ["restart: unless-stopped", "always"],
    ["restart: on-failure", "on-failure"],
    ["restart: on-failure:3", "on-failure:3"],
    ["restart: always, deploy: {restart_policy: {condition: none}}", "no"],
    ["deploy: {restart_policy: {condition: any}}", "always"],
    ["restart: on-failure:9, deploy: {restart_policy: {condition: on-failure}}", "on-failure:9"],
    ["restart: always, deploy: {restart_policy: {delay: 5s}}", "always"],
    ["restart: on-failure:9, deploy: {restart_policy: {max_attempts: 2}}", "on-failure:2"],
    ["restart: on-failure:9, deploy: {restart_policy: {max_attempts: 0}}", "on-failure"],
    ["restart: always, deploy: {restart_policy: {condition: on-failure}}", "on-failure"],
    ["deploy: {restart_policy: {delay: 5s}}", "no"],
    ["deploy: {restart_policy: {condition: on-failure, max_attempts: 2}}", "on-failure:2"],
  ])("converts %s to %s", (keys, policy) => {
    expect(annotationsOf(importOne(keys).objects["Deployment/a"])[RESTART_POLICY]).toBe(policy);
  });

  it("refuses an unknown policy", () => {
    expect(() => importOne("restart: never")).toThrow(
      'services.a.restart is "never", expected no, always, unless-stopped, on-failure or on-failure:N',
    );
  });

  it("runs a migration as a single pod that restarts only if its restart policy says so", () => {
    const { objects } = importInMemory(`
services:
  migrate: {image: i}
  web: {image: i, depends_on: {migrate: {condition: service_completed_successfully}}}`);
    const job = objects["Job/migrate"];
    expect(job).toMatchObject({
      spec: { backoffLimit: 0, template: { spec: { restartPolicy: "Never" } } },
    });
    expect(annotationsOf(job)[RESTART_POLICY]).toBe("no");
  });
});

describe("health checks", () => {
  it("keeps an HTTP check as a command", () => {
    const { objects } = importOne("healthcheck: {test: [CMD, wget, 'http://127.0.0.1:9901/']}");
    const command = ["wget", "http://127.0.0.1:9901/"];
    expect(objects["Deployment/a"]).toMatchObject(
      container({ readinessProbe: { exec: { command } } }),
    );
  });

  it.each([
    ["tty: false", "default"],
    ["healthcheck: {interval: 500ms, retries: 0}", "interval=500ms"],
    [
      "healthcheck: {test: ok, start_period: 1m, start_interval: 1s}",
      "start-period=60s,start-interval=1s",
    ],
    ["healthcheck: {test: ok, disable: true}", undefined],
    ["healthcheck: {test: [NONE]}", undefined],
  ])("converts %s to %s", (keys, text) => {
    const { objects, losses } = importOne(keys);
    expect(annotationsOf(objects["Deployment/a"])[HEALTH_CHECK]).toBe(text);
    expect(losses).toEqual([]);
  });
});

it("waits for optional dependencies, and for dependencies that other keys imply", () => {
  const { objects } = importInMemory(`
services:
  db: {image: i}
  cache: {image: i}
  files: {image: i}
  vpn: {image: i}
  web:
    image: i
    depends_on: {db: {condition: service_healthy, required: false}}
    links: [db, "cache:redis"]
    volumes_from: ["files:ro"]
  client: {image: i, network_mode: "service:vpn"}`);
  expect(annotationsOf(objects["Deployment/web"])[WAIT_FOR]).toBe(
    "db=ready?,cache=started,files=started",
  );
  expect(annotationsOf(objects["Deployment/client"])[WAIT_FOR]).toBe("vpn=started");
});
