import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { TokenFile } from "./token-file.ts";

const dir = mkdtempSync(join(tmpdir(), "sagong-token-file-"));
const path = join(dir, "tokens.csv");
afterAll(() => rmSync(dir, { recursive: true }));

function open(text: string, warnings: string[] = []): TokenFile {
  writeFileSync(path, text);
  return TokenFile.open(path, { say: (warning) => warnings.push(warning) });
}

describe("TokenFile", () => {
  it("reads one user from each line", () => {
    const file = open('t1,ada,1,"staff,post"\n\n"t,2",bob,2\r\nt3,"B ""x""",3,one');
    expect(file.authenticate("t1")).toEqual({ name: "ada", uid: "1", groups: ["staff", "post"] });
    expect(file.authenticate("t,2")).toEqual({ name: "bob", uid: "2", groups: [] });
    expect(file.authenticate("t3")).toEqual({ name: 'B "x"', uid: "3", groups: ["one"] });
    expect(file.authenticate("t")).toBeUndefined();
  });

  it("warns about empty and duplicate tokens", () => {
    const warnings: string[] = [];
    expect(open(",a,1\nt,b,2\nt,c,3\n", warnings).authenticate("t")?.name).toBe("c");
    expect(warnings).toEqual([
      `empty token has been found in token file '${path}', record number '1'`,
      `duplicate token has been found in token file '${path}', record number '3'`,
    ]);
  });

  it.each([
    ["t,a", "must have at least 3 columns (token, user name, user uid), found 2"],
    ['t,a,1\nt,"a,2', "line 2: a field with quotes begins and ends with one"],
    ['t,a"b,2', "line 1: a field with quotes begins and ends with one"],
  ])("refuses %j", (text, why) => {
    expect(() => open(text)).toThrow(why);
  });
});
