/** Twenty small Compose projects must behave as under Docker, with and without root. */
import { chmodSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { missingForImages } from "@sagong/node/testing";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { hasMachines } from "../support/machines.ts";
import { REPEATS_ALL } from "../support/repetitions.ts";
import { findTool } from "../support/tools.ts";
import { PODMAN, SAGONG_DEV } from "./engines.ts";
import { labelOf, linesOf, type Project, readProjects, SUITE_FOLDER } from "./project-file.ts";
import { LIMIT_MS, TestComputer } from "./test-computer.ts";

/** `npm run verify -- compare-podman` sets this variable. */
const engineName = process.env["COMPOSE_ENGINE"] === "podman" ? "podman" : "sagong";
const engine = engineName === "podman" ? PODMAN : SAGONG_DEV;

const hasTools = (["buildah", "newuidmap"] as const).every((tool) => findTool(tool) !== undefined);
const missing = missingForImages(process.env);
if (missing !== undefined) console.log(`skipped: needs ${missing}`);
const canRun = missing === undefined && hasTools && hasMachines();

const STEP_FUNCTIONS = readFileSync(join(SUITE_FOLDER, "steps.sh"), "utf8");
/** Kubernetes terms that a Compose user should not have to read. */
const FOREIGN_WORDS = /replica ?set|\b(?:deployment|statefulset|job)\//i;

const options = { timeout: LIMIT_MS + 20_000 };

describe.skipIf(!canRun).each(["as root", "without root"])(`${engineName} %s`, (user) => {
  let computer: TestComputer;

  beforeAll(async () => {
    computer = await TestComputer.open({ isRoot: user === "as root" });
    await engine.open(computer);
  }, LIMIT_MS);

  afterAll(async () => {
    try {
      await engine.close(computer);
    } finally {
      await computer.close();
    }
  }, LIMIT_MS);

  for (const [index, project] of projectsOf(user).entries()) {
    const differing = project.differences
      .filter((one) => [engineName, `${engineName} ${user}`].includes(one.engine))
      .map(({ label }) => label);
    const title = differing.length > 0 ? `${project.name}, with known differences` : project.name;
    // The first project runs alone, because it starts the cluster.
    it(title, { ...options, concurrent: index > 0 }, () => check(project, differing));
  }

  async function check(project: Project, differing: readonly string[]): Promise<void> {
    const folder = await computer.write(project.name, project.files);
    chmodSync(folder, 0o777); // Containers of all users write their lines here.
    const script = [engine.functions(computer), STEP_FUNCTIONS, project.steps].join("\n");
    const { stdout, stderr } = await computer.run(script, folder);
    const lines = linesOf(stdout);
    const output = `${stdout}\nMessages:\n${stderr}`;
    const isCompared = (line: string): boolean => !differing.includes(labelOf(line));
    expect(lines.filter(isCompared), `Output:\n${output}`).toEqual(
      project.expected.filter(isCompared),
    );
    const repaired = project.expected.filter((line) => !isCompared(line) && lines.includes(line));
    expect(repaired, "remove these lines from the section differences").toEqual([]);
    if (engineName === "podman") return;
    for (const message of project.messages) expect(stderr).toContain(message);
    expect(stderr).not.toMatch(FOREIGN_WORDS);
  }
});

/** A project costs several seconds of CPU. The two users therefore take turns. */
function projectsOf(user: string): readonly Project[] {
  const turn = user === "as root" ? 0 : 1;
  const runsAll = REPEATS_ALL || engineName === "podman";
  return readProjects().filter((_, index) => runsAll || index % 2 === turn);
}
