import { expect, it } from "vitest";
import { colourYaml } from "./colour-yaml.ts";

const YAML = `items:
- image: web:2
  "a: b": 3
  script: |
    echo: no key

    - no item
  args:
  - http://web
`;

it("colourYaml() tells keys from values, also in a block of text", () => {
  const lines = colourYaml(YAML);
  const textsOf = (wanted: string) =>
    lines
      .flat()
      .filter(({ kind }) => kind === wanted)
      .map(({ text }) => text);
  expect(textsOf("key")).toEqual(["items", "image", '"a: b"', "script", "args"]);
  expect(textsOf("literal")).toEqual(["3"]);
  expect(lines.map((line) => `${line.map(({ text }) => text).join("")}\n`).join("")).toBe(YAML);
});
