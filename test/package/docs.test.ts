/** Every example under `docs/` compiles, runs, ends, and prints the output that the page shows. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { docExamples, ExampleProject } from "./support/doc-examples.ts";
import { repositoryRoot } from "../support/repository-root.ts";

const examples = docExamples();

it.each([
  ["docs/develop/operators.md", "site/site.ts"],
  ["docs/develop/operators.md", "site/site.test.ts"],
])("%s shows examples/%s", (page, file) => {
  const read = (path: string): string => readFileSync(join(repositoryRoot(), path), "utf8");
  expect(read(page)).toContain(`\n${read(`examples/${file}`)}\`\`\`\n`);
});

describe("examples under docs/", () => {
  const project = new ExampleProject(examples);

  beforeAll(() => project.compile());
  afterAll(() => project.remove());

  it.each(examples)("$name runs as printed", async (example) => {
    expect(await project.run(example)).toEqual({
      code: 0,
      stderr: "",
      prints: example.prints,
      leftovers: [],
    });
  });
});
