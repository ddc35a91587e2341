import { describe, expect, it } from "vitest";
import { ObjectError } from "./object-error.ts";
import { type Manifest, parseManifests } from "./parse-manifests.ts";

const parseValidManifests = (text: string): readonly Manifest[] =>
  parseManifests(text, "web.yaml").filter((one): one is Manifest => !(one instanceof ObjectError));
const faults = (text: string): readonly string[] =>
  parseManifests(text, "web.yaml")
    .filter((one) => one instanceof ObjectError)
    .map(({ message }) => message);

const MAP = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n";

describe("parseManifests()", () => {
  it("reads documents and skips empty ones", () => {
    const found = parseValidManifests(
      `---\n# nothing\n---\n${MAP}---\n${MAP.replace("a}", "b}")}...\n`,
    );
    expect(found.map(({ object }) => object.metadata.name)).toEqual(["a", "b"]);
    expect(parseManifests("", "x")).toEqual([]);
  });

  it("reads JSON, even with tabs", () => {
    const [found] = parseValidManifests(
      '{\n\t"apiVersion": "v1",\n\t"kind": "ConfigMap",\n\t"metadata": {"name": "j"}\n}\n',
    );
    expect(found?.object.metadata.name).toBe("j");
  });

  it("reads JSON objects one after the other, as kubectl does", () => {
    const json = (name: string) => `{"apiVersion":"v1","kind":"Pod","metadata":{"name":"${name}"}}`;
    const names = (text: string) =>
      parseValidManifests(text).map(({ object }) => object.metadata.name);
    expect(names(`${json("a}{")}\n${json("b")}${json("c")}\n`)).toEqual(["a}{", "b", "c"]);
    expect(names(`${json("a")}\n---\n${json("b")}`)).toEqual(["a", "b"]);
    expect(faults(`${json("a")}\n{"kind": "Pod"}`)).toEqual([
      "cannot use web.yaml: document 2, line 2: apiVersion not set",
    ]);
  });

  it("reads files with Windows and classic Mac line endings, even concatenated", () => {
    const joined = `\uFEFF${MAP}\uFEFF---\n${MAP}---\n\uFEFF${MAP}`;
    for (const ends of ["\n", "\r\n", "\r"]) {
      expect(parseValidManifests(joined.replaceAll("\n", ends))).toHaveLength(3);
    }
  });

  it("flattens lists, including typed and nested lists", () => {
    const text = `apiVersion: v1\nkind: List\nitems:\n- ${MAP.replaceAll("\n", "\n  ")}\n- apiVersion: v1\n  kind: PodList\n  items: [{metadata: {name: p}}]\n`;
    expect(
      parseValidManifests(text).map(({ kind, object }) => `${kind}/${object.metadata.name}`),
    ).toEqual(["ConfigMap/a", "Pod/p"]);
  });

  it("reads YAML 1.1 scalars, except timestamps and base-60 numbers", () => {
    const [found] = parseValidManifests(
      `${MAP}data: {mode: 0644, hex: 0x10, yes: on, time: 2026-01-01T00:00:00Z, port: 22:22, text: "0644"}\n`,
    );
    expect(found?.object).toMatchObject({
      data: {
        mode: 420,
        hex: 16,
        true: true,
        time: "2026-01-01T00:00:00Z",
        port: "22:22",
        text: "0644",
      },
    });
  });

  it("supports the YAML merge key <<", () => {
    const [found] = parseValidManifests(`${MAP}x: &base {a: 1}\ndata:\n  <<: *base\n  b: 2\n`);
    expect(found?.object).toMatchObject({ data: { a: 1, b: 2 } });
  });

  it("names the file, document and line of a YAML syntax error", () => {
    expect(faults("a: b: c\n")[0]).toMatch(/^cannot parse web.yaml: line 1, column 4: /);
    expect(faults(`${MAP}---\n\tx: 1\n`)[0]).toMatch(
      /^cannot parse web.yaml: document 2, line 5, column 1: Tabs are not allowed/,
    );
    expect(parseValidManifests(`${MAP}---\n\tx: 1\n`)).toHaveLength(1);
  });

  it("takes the last value of a repeated key, as kubectl does", () => {
    const [found] = parseValidManifests(`${MAP}data: {a: x}\ndata: {b: x, b: z}\n`);
    expect(found?.object).toHaveProperty("data", { b: "z" });
  });

  it("reads a list whose template has produced no items", () => {
    expect(parseManifests("apiVersion: v1\nkind: List\nitems:\n", "x")).toEqual([]);
  });

  it.each([
    ["- a\n", "line 1: expected an object with apiVersion and kind"],
    ["apiVersion: v1\n", "line 1: kind not set"],
    ["\n\nkind: Pod\n", "line 3: apiVersion not set"],
    ["name: a\nservices: {web: {image: a}}\n", "line 1: apiVersion not set"],
    ["include: [a.yaml]\n", "line 1: apiVersion not set"],
    ["kind: Pod\nservices: {}\n", "line 1: apiVersion not set"],
    ["apiVersion: 1\nkind: Pod\n", "line 1: apiVersion is 1, expected a string"],
    [`${MAP}metadata: {annotations: [a]}\n`, "line 1: metadata.annotations is not a mapping"],
    ["apiVersion: v1\nkind: Pod\nmetadata: x\n", "line 1: metadata is not a mapping"],
    [
      "apiVersion: v1\nkind: Pod\nmetadata: {name: 1}\n",
      "line 1: metadata.name is 1, expected a string",
    ],
    [
      "apiVersion: v1\nkind: List\nitems: [1]\n",
      "line 1, items[0]: expected an object with apiVersion and kind",
    ],
  ])("rejects %j with an explanation", (text, fault) => {
    expect(faults(text)).toEqual([`cannot use web.yaml: ${fault}`]);
  });

  it("rejects aliases that expand endlessly", () => {
    const bomb = `${MAP}a: &a [1,1,1,1,1,1,1,1,1,1]\nb: &b [*a,*a,*a,*a,*a,*a,*a,*a,*a,*a]\nc: &c [*b,*b,*b,*b,*b,*b,*b,*b,*b,*b]\nd: &d [*c,*c,*c,*c,*c,*c,*c,*c,*c,*c]\ne: [*d,*d,*d,*d,*d,*d,*d,*d,*d,*d]\n`;
    expect(faults(bomb)[0]).toContain("Excessive alias count");
  });
});
