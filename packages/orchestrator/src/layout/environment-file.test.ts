import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { readEnvironmentFile, writeEnvironmentFile } from "./environment-file.ts";
import { clusterLayout } from "./layout.ts";

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(`${tmpdir()}/sagong-environment-`);
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

describe("writeEnvironmentFile()", () => {
  it("writes a file that a shell and readEnvironmentFile() read alike, for any folder name", () => {
    const dataDir = `${folder}/it's "$HOME" \\ here`;
    mkdirSync(dataDir);
    const layout = clusterLayout({
      dataDir,
      members: 3,
      nodes: 1,
      portOffset: 7,
      transport: "http2",
      schedulerConfig: "/etc/scheduler.yaml",
    });
    writeEnvironmentFile(layout);
    const script = '. "$0/env" && printf "%s\\n%s" "$KUBECONFIG" "$ETCDCTL_ENDPOINTS"';
    const [kubeconfig, endpoints] = execFileSync("sh", ["-c", script, dataDir], {
      encoding: "utf8",
    }).split("\n");
    expect({ kubeconfig, endpoints }).toEqual({
      kubeconfig: layout.kubeconfig,
      endpoints: "http://127.0.0.1:2386,http://127.0.0.1:2486,http://127.0.0.1:2586",
    });
    expect(readEnvironmentFile(dataDir)).toEqual({
      KUBECONFIG: kubeconfig,
      ETCDCTL_ENDPOINTS: endpoints,
      SAGONG_SCHEDULER_CONFIG: "/etc/scheduler.yaml",
    });
  });
});

describe("readEnvironmentFile()", () => {
  it("returns undefined if no cluster was ever started", () => {
    expect(readEnvironmentFile(`${folder}/none`)).toBeUndefined();
  });
});
