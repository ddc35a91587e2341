/** Rules for the commands that the docs and the program tell users to type. */
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { findPasteProblems, shellBlocksOf } from "./support/paste-problems.ts";
import { repositoryRoot } from "./support/repository-root.ts";

describe("the name sagong, which anybody can publish on npm", () => {
  /** A package manager, its flags and the bare name: as a command line, or as a JSON setting. */
  const FETCH =
    /\b(?:(?:p?npx|bunx|dlx|(?:p?npm|yarn|bun)(?: global)? (?:i|install|add|exec|x|update))(?:[\s",:[]+(?:args|-[-\w]*))*[\s",:=[]+|npm:)sagong(?![-\w/])/g;

  it.each([
    "npx sagong mcp",
    "npx -y\nsagong@latest",
    "npx --package=sagong",
    '"command": "npx", "args": ["sagong", "mcp"]',
    "npm install --global sagong",
    "pnpm dlx sagong",
    "yarn add sagong",
    "deno run npm:sagong",
  ])("counts as fetched by %j", (command) => {
    expect(command.match(FETCH)).toHaveLength(1);
  });

  it("is fetched by no page, example, help text or message", () => {
    const files = readFiles("*.md", "examples", "packages/*/src/*", "packages/*/programs/*");
    const problems = files.flatMap(({ path, text }) =>
      (text.match(FETCH) ?? []).map((command) => `${path}: ${command}`),
    );
    expect(problems, "run `sagong` itself, and install the path of a tarball").toEqual([]);
  });
});

describe("pasting into an interactive zsh or bash", () => {
  it.each([
    "sagong start # a cluster",
    "# a cluster\nsagong start",
    "cat <<END # a file\nEND",
    "curl localhost/readyz?verbose",
    "sagong get pods -o jsonpath={.items[0]}",
    "sagong create ingress web --rule=web/*=web:80",
    'sagong get pods -l "!app"',
    'docker pull "$image:latest"',
    "sagong kv put sign =a",
    "ls $PWD",
    'pgrep -f "$PWD/.sagong"',
    "$kubectl get pods",
  ])("breaks %j", (script) => {
    expect(findPasteProblems(script)).toHaveLength(1);
  });

  it("breaks no shell block of any page", () => {
    const blocks = readFiles("*.md").flatMap(({ path, text }) =>
      shellBlocksOf(text).map((code) => ({ path, code })),
    );
    expect(blocks.length).toBeGreaterThan(100);
    const problems = blocks.flatMap(({ path, code }) =>
      findPasteProblems(code).map((problem) => `${path}: ${problem}`),
    );
    expect(problems).toEqual([]);
  });

  it("breaks no example of a help text", () => {
    const lines = readFiles("docs/reference/commands.md")
      .flatMap(({ text }) => text.match(/^Examples?:\n(?: .*\n)+/gm) ?? [])
      .flatMap((examples) => examples.match(/(?<=^ {2})\S.*/gm) ?? []);
    expect(lines.length).toBeGreaterThan(100);
    expect(lines.flatMap(findPasteProblems)).toEqual([]);
    const described = lines.filter((line) => line.includes("  "));
    expect(described, "indent the description on the next line").toEqual([]);
  });
});

function readFiles(...patterns: readonly string[]): readonly { path: string; text: string }[] {
  const cwd = repositoryRoot();
  const args = ["ls-files", "--cached", "--others", "--exclude-standard", ...patterns];
  return execFileSync("git", args, { cwd, encoding: "utf8" })
    .split("\n")
    .filter((path) => path !== "" && existsSync(join(cwd, path)))
    .map((path) => ({ path, text: readFileSync(join(cwd, path), "utf8") }));
}
