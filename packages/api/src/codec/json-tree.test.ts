import { describe, expect, it } from "vitest";
import { copyTree } from "./json-tree.ts";

describe("copyTree()", () => {
  it("returns an equal copy that shares no objects with the original", () => {
    const given = {
      name: "web",
      ports: [{ port: 80 }, null],
      labels: { app: "web" },
      ready: false,
    };

    const copy = copyTree(given);
    given.ports[0] = { port: 81 };
    given.labels.app = "db";

    expect(copy).toEqual({
      name: "web",
      ports: [{ port: 80 }, null],
      labels: { app: "web" },
      ready: false,
    });
  });

  it("keeps a key of any name", () => {
    const data: unknown = JSON.parse('{ "__proto__": { "a": 1 }, "constructor": "b" }');

    expect(JSON.stringify(copyTree(data))).toBe('{"__proto__":{"a":1},"constructor":"b"}');
  });
});
