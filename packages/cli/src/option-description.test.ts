import { Option } from "commander";
import { expect, it } from "vitest";
import { optionDescription } from "./option-description.ts";

it.each([
  ["--limit <n>", 5, "limit (default: 5)"],
  ["--timeout <duration>", 300_000, "limit (default: 5m)"],
  ["--timeout <duration>", 90_500, "limit (default: 90500ms)"],
  ["--timeout <duration>", 0, "limit (default: 0)"],
  ["--names <names>", ["a", "b"], "limit (default: a,b)"],
  ["--names <names>", [], "limit"],
  ["--switch", false, "limit"],
  ["--switch", true, "limit (default: true)"],
  ["--switch [boolean]", false, "limit (default: false)"],
])(
  "optionDescription() shows the default for %s (%j) in command-line notation",
  (flags, value, text) => {
    expect(optionDescription(new Option(flags, "limit").default(value))).toBe(text);
  },
);

it("optionDescription() lists the choices before the default", () => {
  const option = new Option("--mode <mode>", "how").choices(["a", "b"]).default("a");
  expect(optionDescription(option)).toBe("how (choices: a, b; default: a)");
});
