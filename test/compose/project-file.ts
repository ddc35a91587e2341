/**
 * Reads the projects in `projects/`, and compares their lines. All projects share one cluster and the
 * image `shell:1` (busybox and `image/`), so their published ports must differ.
 *
 * A file begins with its rule. Each line `-- NAME --` starts a file of the project, or a section:
 *
 * - `steps`: shell commands. `compose` is `sagong dev` or `docker-compose`; `steps.sh` has more functions.
 * - `expected`: their standard output, as lines `label: value`. Never change it to suit an engine.
 * - `messages`: texts that Sagong must print on standard error.
 * - `differences`: `ENGINE | LABEL | REASON` for a line that `podman` or `sagong` gives in another way.
 *   `ENGINE` may end with `as root` or `without root`. The test fails if such a line is as expected.
 */
import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { repositoryRoot } from "../support/repository-root.ts";

export const SUITE_FOLDER: string = join(repositoryRoot(), "test/compose");

export interface Project {
  readonly name: string;
  /** Contents by path. */
  readonly files: ReadonlyMap<string, string>;
  /** Shell commands that print the observed lines. */
  readonly steps: string;
  /** Lines of the form `label: value`, as Docker would give them. */
  readonly expected: readonly string[];
  /** Texts that Sagong's messages must contain. */
  readonly messages: readonly string[];
  readonly differences: readonly Difference[];
}

/** An output line for which an engine is known to differ from Docker. */
export interface Difference {
  /** `podman` or `sagong`, optionally with ` as root` or ` without root`. */
  readonly engine: string;
  readonly label: string;
  readonly reason: string;
}

const SECTIONS = ["steps", "expected", "messages", "differences"];

export function readProjects(): readonly Project[] {
  const folder = join(SUITE_FOLDER, "projects");
  return readdirSync(folder)
    .toSorted()
    .map((file) => parseProject(basename(file, ".txt"), readFileSync(join(folder, file), "utf8")));
}

export function labelOf(line: string): string {
  return line.replace(/:(?: .*)?$/, "");
}

export function linesOf(text: string = ""): readonly string[] {
  return text.split("\n").filter((line) => line !== "");
}

function parseProject(name: string, text: string): Project {
  const sections = new Map(
    text
      .split(/^-- (?=.+ --$)/m)
      .slice(1)
      .map((part) => [part.slice(0, part.indexOf(" --\n")), part.slice(part.indexOf("\n") + 1)]),
  );
  const [steps, expected] = [sections.get("steps"), linesOf(sections.get("expected"))];
  if (steps === undefined || expected.length === 0)
    throw new Error(`${name}: expected the sections "steps" and "expected"`);
  const differences = linesOf(sections.get("differences")).map((line) => {
    const [engine = "", label = "", reason = ""] = line.split(" | ");
    if (/^(?:podman|sagong)(?: as root| without root)?$/.test(engine) && reason !== "")
      return { engine, label, reason };
    throw new Error(`${name}: differences has "${line}", expected ENGINE | LABEL | REASON`);
  });
  const files = new Map([...sections].filter(([title]) => !SECTIONS.includes(title)));
  return { name, files, steps, expected, messages: linesOf(sections.get("messages")), differences };
}
