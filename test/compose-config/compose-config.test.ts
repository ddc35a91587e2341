import { describe, expect, it } from "vitest";
import { findTool } from "../support/tools.ts";
import { compareFiles, PLAIN_INVOCATION } from "./compare-project.ts";
import { generateProject } from "./generate-project.ts";
import { ODD_FILES } from "./odd-files.ts";

const SEEDS = 40;
const program = findTool("docker-compose") ?? "";

describe.skipIf(program === "")("importFiles() beside docker-compose config", () => {
  it("builds the same model as Compose for generated projects", async () => {
    const results = [];
    for (let seed = 1; seed <= SEEDS; seed++)
      results.push({ seed, ...(await compareFiles(program, generateProject(seed))) });
    expect(results.filter(({ verdict }) => verdict === "different")).toEqual([]);
    // Projects that both programs refuse would prove little.
    expect(results.filter(({ verdict }) => verdict === "same").length).toBeGreaterThan(SEEDS / 2);
  });

  // Compose is no judge of its own bugs. When this test fails, remove the verdict "outdated".
  it("removes a name with !reset where Compose still keeps it", async () => {
    const text = ["{A: a}", "{B: b}", "{A: !reset null}"]
      .map((pairs) => `services: {web: {image: a, environment: ${pairs}}}\n`)
      .join("---\n");
    const project = { files: new Map([["compose.yaml", text]]), invocation: PLAIN_INVOCATION };
    expect(await compareFiles(program, project)).toEqual({
      verdict: "outdated",
      details: [`services.web.environment.A: ours undefined, Compose's "a"`],
    });
  });

  it("refuses what Compose refuses, or names the cause in a warning", async () => {
    const results = [];
    for (const text of ODD_FILES) {
      const project = { files: new Map([["compose.yaml", text]]), invocation: PLAIN_INVOCATION };
      results.push({ text, ...(await compareFiles(program, project)) });
    }
    expect(results.filter(({ verdict }) => verdict === "different")).toEqual([]);
  });
});
