import { expect, it } from "vitest";
import { parseYamlFile } from "./yaml-file.ts";

it.each(["a: !Hunter2\n", "a: !Hunter2 # note\nb: 1\n", "- !Hunter2", "{ a: !Hunter2 }"])(
  "a text that YAML reads as a tag without a value is refused, and not quoted: %j",
  (text) => {
    expect(() => parseYamlFile(text, {})).toThrow(
      /^line 1, column \d+: a tag has no value: quote a text that begins with !$/,
    );
  },
);

it.each(["a: !Ref b", "a: !reset", 'a: !Ref ""', "a: !!str", 'a: "!Hunter2"'])(
  "%j is accepted",
  (text) => expect(parseYamlFile(text, {}).has("a")).toBe(true),
);
