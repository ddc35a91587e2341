import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { WAIT_FOR } from "@sagong/addons/annotations";
import type { Io } from "@sagong/base/terminal";
import { afterAll, expect, it } from "vitest";
import { loadProject } from "../project/load-project.ts";
import { templateOf } from "../project/pod-template.ts";
import { loadServices, type ServiceChoice } from "./chosen-services.ts";

const dir = mkdtempSync(join(tmpdir(), "sagong-services-"));
writeFileSync(
  join(dir, "compose.yaml"),
  `services:
  web: { image: a, depends_on: [my_api] }
  my_api: { image: a, depends_on: [db] }
  db: { image: a }
  tool: { image: a, profiles: [tools], depends_on: [db] }
`,
);
afterAll(() => rmSync(dir, { recursive: true }));

function choose(choice: Partial<ServiceChoice>, kept: readonly string[] = []) {
  return loadServices({ services: [], deps: true, ...choice, kept }, (all) =>
    loadProject({ paths: [dir], profiles: all ? ["*"] : [], dataDir: dir }, { env: {} } as Io),
  );
}

it.each([
  [{}, [], ["db", "my_api", "web"], ["db", "my-api", "web"]],
  [{ services: ["my_api"] }, [], ["db", "my_api"], ["db", "my-api"]],
  [{ services: ["tool"] }, [], ["db", "tool"], ["db", "tool"]],
  [{ services: ["db"] }, ["tool", "removed"], ["db"], ["db", "tool"]],
  [{ oneOff: "tool" }, [], ["db"], ["db", "tool"]],
  [{ oneOff: "web", deps: false }, [], [], ["web"]],
])(
  "selecting %j while %j already run starts %j, with dependencies first",
  async (choice, kept, started, workloads) => {
    const chosen = await choose(choice, kept);
    expect(chosen.started).toEqual(started);
    const objects = chosen.project.manifests.map(({ object }) => object);
    expect(objects.filter(templateOf).map(({ metadata }) => metadata.name)).toEqual(workloads);
    expect(objects.filter(({ kind }) => kind === "Service")).toHaveLength(workloads.length);
  },
);

it("a service does not wait for dependencies that are not being started", async () => {
  const { project } = await choose({ services: ["web"], deps: false });
  const [template] = project.manifests.flatMap(({ object }) => templateOf(object) ?? []);
  expect(template?.metadata?.labels).toMatchObject({ app: "web" });
  expect(template?.metadata?.annotations).not.toHaveProperty([WAIT_FOR]);
});

it("lists the known services if a service is unknown", async () => {
  await expect(choose({ services: ["api"] })).rejects.toThrow(
    /^no service "api": expected one of .*my_api/,
  );
});
