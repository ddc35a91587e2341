/**
 * A scenario as text: its title, the rules that it shows, and then its steps. The output of a step
 * follows it, indented by two spaces. Lines that begin with # are comments.
 *
 *   Raft §5.2: a member begins as follower
 *   rules: 5.2.begin F2.followers.2
 *
 *   member 1
 *   tick 1 10
 *     1 pre-candidate t0 leader=none
 */
import { ScenarioGroup } from "./scenario-group.ts";

export interface ScenarioFile {
  readonly title: string;
  readonly rules: readonly string[];
  readonly text: string;
}

const RULES = "rules:";
const RESULT = "  ";

export function readScenario(text: string): ScenarioFile {
  const [title = "", rules = ""] = text.split("\n");
  if (!rules.startsWith(RULES)) throw new Error(`Cannot read "${title}": expected rules below it`);
  const ids = rules
    .slice(RULES.length)
    .split(/\s+/)
    .filter((id) => id !== "");
  return { title, rules: ids, text };
}

/** Runs the steps again, and returns the scenario's text with the current output. */
export function rerun({ text }: ScenarioFile): string {
  const group = new ScenarioGroup();
  const [title = "", rules = "", ...body] = text.trimEnd().split("\n");
  const lines = body
    .filter((line) => !line.startsWith(RESULT))
    .flatMap((line) => {
      if (line === "" || line.startsWith("#")) return [line];
      return [line, ...group.run(line).map((result) => `${RESULT}${result}`)];
    });
  return `${[title, rules, ...lines].join("\n")}\n`;
}
