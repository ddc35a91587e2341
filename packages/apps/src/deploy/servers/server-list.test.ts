import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { describe, expect, it, onTestFinished } from "vitest";
import { readServerList, withServer, writeServerList } from "./server-list.ts";

describe("the list of servers", () => {
  it("is private, ignored by git, and checked when it is read", async () => {
    const project = mkdtempSync(`${tmpdir()}/sagong-servers-`);
    onTestFinished(() => rmSync(project, { recursive: true }));
    const folder = `${project}/.sagong-deploy`;
    expect(readServerList(project)).toEqual({ servers: [] });
    const servers = [
      { destination: "root@a", name: "a" },
      { destination: "b", address: "10.0.0.2" },
    ];
    await writeServerList(project, { caHash: "sha256:1", servers });
    expect(readServerList(project)).toEqual({ caHash: "sha256:1", servers });
    expect(statSync(folder).mode & 0o777).toBe(0o700);
    expect(readFileSync(`${folder}/.gitignore`, "utf8")).toBe("*\n");
    writeFileSync(`${folder}/servers.json`, '{"format":1,"servers":[{"destination":"-v"}]}');
    expect(() => readServerList(project)).toThrow(/servers.json: server "-v": expected user@host/);
  });

  it.each(["../other", "kubeconfig", ""])("refuses the environment %j", (name) => {
    expect(() => readServerList(tmpdir(), name)).toThrow(`--environment is "${name}"`);
  });

  it("has one destination for each node", () => {
    const list = { servers: [{ destination: "root@a", name: "a" }, { destination: "b" }] };
    expect(withServer(list, { destination: "deploy@a", name: "a" }).servers).toEqual([
      { destination: "deploy@a", name: "a" },
      { destination: "b" },
    ]);
  });
});
