import { expect, it } from "vitest";
import { ObjectError } from "./object-error.ts";
import { parseManifests } from "./parse-manifests.ts";

const MANIFEST = `apiVersion: v1
kind: ConfigMap
metadata:
  name: web
data:
  a: "1"
`;

function resultOf(text: string): unknown {
  const [first] = parseManifests(text, "web.yaml");
  return first instanceof ObjectError ? first.message : first?.object;
}

it.each([
  ["kind: ", "kind:\u00A0", "line 2, column 6: there is a no-break space (U+00A0)"],
  ["name: web", "name:\u00A0web", "line 4, column 8: there is a no-break space (U+00A0)"],
  ["name: web", "name\u00A0: web", "line 4, column 7: there is a no-break space (U+00A0)"],
  ["  name", "\u00A0 name", "line 4, column 1: there is a no-break space (U+00A0)"],
  ["kind", "\u200Bkind", "line 2, column 1: there is a zero-width space (U+200B)"],
  ["name", "\uFEFFname", "line 4, column 3: there is a byte-order mark (U+FEFF)"],
  ["\nkind", "\u2028kind", "line 1, column 15: there is a special character (U+2028)"],
  ["api", "```yaml\napi", "line 1, column 1: there is Markdown's mark of a code block"],
  ['"1"\n', '"1"\n```\n', "line 7, column 1: there is Markdown's mark of a code block"],
  ['"1"', "“a: b”", "line 6, column 6: there is a typographic quotation mark (“)"],
  ['"1"', "\n  – 1", "line 7, column 3: there is a long dash (–)"],
  ["  name", "\tname", "line 4, column 1: Tabs are not allowed as indentation: write spaces"],
])("rejects the character %j written as %j, and explains why", (from, to, why) => {
  expect(resultOf(MANIFEST.replace(from, to))).toContain(`cannot parse web.yaml: ${why}`);
});

it("accepts the same unusual characters inside string values", () => {
  const note = "Note:\u00A0“one\u00A0– two”";
  for (const text of [note, `"${note}"`, `|-\n    ${note}`])
    expect(resultOf(MANIFEST.replace('"1"', text))).toMatchObject({ data: { a: note } });
});

it("reads files saved on other systems", () => {
  const object = resultOf(MANIFEST);
  for (const text of [`\uFEFF${MANIFEST}`, MANIFEST.replaceAll("\n", "\r\n")])
    expect(resultOf(text)).toEqual(object);
});
