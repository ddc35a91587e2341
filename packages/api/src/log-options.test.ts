import { describe, expect, it } from "vitest";
import { parseLogOptions } from "./log-options.ts";

const parseQuery = (query: string) => parseLogOptions(new URLSearchParams(query), "web");

describe("parseLogOptions()", () => {
  it("parses the options that kubectl logs sends", () => {
    expect(parseQuery("follow=true&tailLines=0&sinceSeconds=60&stream=Stderr")).toMatchObject({
      follow: true,
      previous: false,
      tailLines: 0,
      sinceSeconds: 60,
      stream: "Stderr",
    });
    expect(parseQuery("")).toMatchObject({ follow: false, tailLines: undefined, stream: "All" });
  });

  it.each([
    ["tailLines=-1", 422, "tailLines: Invalid value: -1: must be greater than or equal to 0"],
    ["limitBytes=0", 422, "limitBytes: Invalid value: 0: must be greater than 0"],
    ["sinceSeconds=0", 422, "sinceSeconds: Invalid value: 0: must be greater than 0"],
    [
      "sinceSeconds=5&sinceTime=2020-01-01T00:00:00Z",
      422,
      "at most one of `sinceTime` or `sinceSeconds` may be specified",
    ],
    ["stream=Both", 422, 'stream: Unsupported value: "Both"'],
    ["tailLines=x", 400, 'tailLines: Invalid value: "x"'],
    ["sinceTime=yesterday", 400, 'sinceTime: Invalid value: "yesterday"'],
  ])("refuses %s with %d", (query, code, message) => {
    expect(() => parseQuery(query)).toThrow(
      expect.objectContaining({ code, message: expect.stringContaining(message) }),
    );
  });
});
