import { describe, expect, it } from "vitest";
import { findPosition, pathOfField, type YamlPosition } from "./find-position.ts";

/** Finds the position of `▮` in a text. */
function positionAtMarker(text: string): YamlPosition | undefined {
  return findPosition(text.replace("▮", ""), text.indexOf("▮"));
}

const POD = `apiVersion: v1
kind: Pod
spec:
  containers:
  - name: main
    image: web:1 # the newest
    env:
      - name: MODE
        value: "a # b"
    ▮
    args:
    - -v
  - name: other
    command: [sh]
  nodeName: a
`;
const CONTAINER = ["spec", "containers", "[]"];

describe("findPosition()", () => {
  it("finds the list item around an empty line, and the item's fields before and after that line", () => {
    expect(positionAtMarker(POD)).toEqual({
      parent: CONTAINER,
      expects: "entry",
      from: POD.indexOf("▮"),
      column: 4,
      siblings: ["name", "image", "env", "args"],
    });
  });

  it.each([
    ["▮", [], []],
    ["▮\na: 1", [], ["a"]],
    ["spec:\n  ▮", ["spec"], []],
    ["spec:\n▮\nkind: Pod", [], ["spec", "kind"]],
    ["spec:\n\n  # comment: yes\n  te▮\n  a: 1", ["spec"], ["a"]],
    ["spec:\n  list:\n  - ▮", ["spec", "list", "[]"], []],
    ["spec:\n  list:\n    - ▮\n      b: 1\n    - c: 1", ["spec", "list", "[]"], ["b"]],
    ["spec:\n  list:\n  - a: 1\n  ▮", ["spec"], ["list"]],
    ["spec:\n  list:\n  - - a: 1\n      ▮", ["spec", "list", "[]", "[]"], ["a"]],
    ["spec:\n  list:\n  - - a: 1\n    - ▮", ["spec", "list", "[]", "[]"], []],
    ["\"a b\":\n  'c:d':\n    ▮", ["a b", "c:d"], []],
  ])("finds the path and the existing names in %j", (text, parent, siblings) => {
    expect(positionAtMarker(text)).toMatchObject({ parent, siblings, expects: "entry" });
    expect(positionAtMarker(text)?.field).toBeUndefined();
  });

  it.each([
    ["spec:\n  replicas: ▮", "value", "replicas"],
    ["spec:\n  replicas: 1▮2", "value", "replicas"],
    ["spec:\n  replicas:▮", "nothing", "replicas"],
    ["spec:\n  re▮plicas: 1", "nothing", "replicas"],
    ["spec:\n  text: |▮", "nothing", "text"],
  ])("finds the field and its expected value in %j", (text, expects, field) => {
    expect(positionAtMarker(text)).toMatchObject({ parent: ["spec"], expects, field });
  });

  it("finds the start of the word that is being typed", () => {
    expect(positionAtMarker("spec:\n  - nam▮")?.from).toBe(10);
    expect(positionAtMarker("a:   tr▮ue")?.from).toBe(5);
    expect(positionAtMarker("a:  ▮")?.from).toBe(4);
  });

  it("suggests nothing inside a multi-line string", () => {
    expect(positionAtMarker("data:\n  run: |\n    if:\n      then: ▮\n  b: 1")).toMatchObject({
      parent: ["data", "run"],
      expects: "nothing",
    });
    expect(positionAtMarker("args:\n- |\n  a:\n    ▮")).toMatchObject({
      parent: ["args", "[]"],
      expects: "nothing",
    });
    expect(positionAtMarker("args:\n- |\n  a:\n- ▮")).toMatchObject({
      parent: ["args", "[]"],
      expects: "entry",
    });
  });

  it.each(["a: 1 # b▮", "a: it's # b▮", "# ▮", "a: {b: ▮}", "a: [▮]", "a: {\n  b: ▮\n}", "- {▮}"])(
    "refuses comments and flow style: %j",
    (text) => {
      expect(positionAtMarker(text)).toBeUndefined();
    },
  );
});

describe("pathOfField()", () => {
  it.each([
    ["spec:\n  args:\n  - a▮", ["spec", "args"]],
    ["spec:\n  list:\n  - a▮: 1", ["spec", "list", "[]", "a"]],
    ["spec:\n  ▮", ["spec"]],
    ["▮", []],
  ])("finds the innermost field in %j", (text, path) => {
    const position = positionAtMarker(text);
    expect(position && pathOfField(position)).toEqual(path);
  });
});
