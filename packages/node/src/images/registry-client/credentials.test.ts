import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import {
  allCredentials,
  type DockerConfig,
  findCredentials,
  parseDockerConfig,
  readDockerConfig,
} from "./credentials.ts";

const auth = (pair: string): { auth: string } => ({ auth: Buffer.from(pair).toString("base64") });
const findUsername = async (
  config: DockerConfig,
  registry: string,
  repository = "a/b",
): Promise<string | undefined> =>
  (await findCredentials([config], { registry, repository }))?.username;

describe("findCredentials()", () => {
  it("uses the entry with the longest matching path", async () => {
    const auths = {
      "https://index.docker.io/v1/": auth("hub:x"),
      "ghcr.io": auth("all:x:y"),
      "ghcr.io/team": auth("team:x"),
      "*.example.com": auth("star:x"),
      "localhost:5000": auth("local:x"),
    };
    expect(await findUsername({ auths }, "docker.io")).toBe("hub");
    expect(await findUsername({ auths }, "ghcr.io")).toBe("all");
    expect(await findUsername({ auths }, "ghcr.io", "team/web")).toBe("team");
    expect(await findUsername({ auths }, "ghcr.io", "teams/web")).toBe("all");
    expect(await findUsername({ auths }, "eu.example.com")).toBe("star");
    expect(await findUsername({ auths }, "a.eu.example.com")).toBeUndefined();
    expect(await findUsername({ auths }, "localhost:5000")).toBe("local");
    expect(await findUsername({ auths }, "localhost:5001")).toBeUndefined();
    expect(await findCredentials([{ auths }], { registry: "ghcr.io", repository: "x" })).toEqual({
      username: "all",
      password: "x:y",
    });
  });

  it("returns all matching entries, longest path first", async () => {
    const auths = { "x.io": auth("all:x"), "https://x.io/a": auth("team:x"), "y.io": auth("y:x") };
    const found = await allCredentials({ auths }, { registry: "x.io", repository: "a/b" });
    expect(found.map(({ username }) => username)).toEqual(["team", "all"]);
  });

  it("uses the registry's credential helper, or else the default helper", async () => {
    const dir = mkdtempSync(join(tmpdir(), "sagong-helpers-"));
    onTestFinished(() => rmSync(dir, { recursive: true }));
    const install = (name: string, script: string): void => {
      writeFileSync(join(dir, `docker-credential-${name}`), `#!/bin/sh\nread registry\n${script}`);
      chmodSync(join(dir, `docker-credential-${name}`), 0o755);
    };
    install("all", `echo '{"Username":"<token>","Secret":"'$registry'"}'`);
    install("none", "echo credentials not found in native keychain; exit 1");
    install("bad", "echo secret");
    install("empty", `echo '{"ServerURL":"","Username":"","Secret":""}'`);
    install("named", `echo '{"Username":"ann","Secret":""}'`);
    install("odd", `echo '{"Username":"ann","Secret":"credentials not found"}'`);
    vi.stubEnv("PATH", dir);
    onTestFinished(() => void vi.unstubAllEnvs());
    const config = {
      auths: { "x.io": {}, "z.io": auth("file:x"), "n.io": auth("file:x") },
      credHelpers: {
        "y.io": "bad",
        "z.io": "none",
        "e.io": "empty",
        "n.io": "named",
        "o.io": "odd",
      },
      credsStore: "all",
    };
    const of = (registry: string) => findCredentials([config], { registry, repository: "a" });
    expect(await of("x.io")).toMatchObject({ identityToken: "x.io" });
    expect(await of("docker.io")).toMatchObject({ identityToken: "https://index.docker.io/v1/" });
    expect(await of("z.io")).toEqual({ username: "file", password: "x" });
    expect(await of("e.io")).toBeUndefined();
    expect(await of("n.io")).toEqual({ username: "file", password: "x" });
    expect(await of("o.io")).toMatchObject({ password: "credentials not found" });
    await expect(of("y.io")).rejects.toThrow(/docker-credential-bad does not print "Username"/);
  });

  it("reports an invalid entry", async () => {
    await expect(
      findUsername({ auths: { "ghcr.io": { auth: "bm8=" } } }, "ghcr.io"),
    ).rejects.toThrow("Cannot use the credentials for ghcr.io");
  });
});

it("readDockerConfig() finds the file through the user's environment", async () => {
  const dir = mkdtempSync(join(tmpdir(), "sagong-docker-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  expect(await readDockerConfig({ DOCKER_CONFIG: dir })).toEqual({});
  writeFileSync(join(dir, "config.json"), '{"auths":{"x.io":{"username":"ann","password":"p"}}}');
  chmodSync(join(dir, "config.json"), 0o600);
  expect(await findUsername(await readDockerConfig({ DOCKER_CONFIG: dir }), "x.io")).toBe("ann");
  expect(() => parseDockerConfig("[]", "the secret")).toThrow(
    'Cannot read the secret: expected an object with "auths"',
  );
});
