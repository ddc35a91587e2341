import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { silentLogger, VirtualClock } from "@sagong/base";
import { afterEach, expect, it } from "vitest";
import { reloadAuthorizationFile } from "./reload-authorization-file.ts";
import type { OpenedAuthorizer } from "./open-authorizers.ts";
import { readAuthorizationFile } from "./read-authorization-file.ts";

const dir = mkdtempSync(join(tmpdir(), "sagong-authorizers-"));
const file = join(dir, "authorization.yaml");
afterEach(() => rmSync(dir, { recursive: true }));

function writeConfig(...types: readonly string[]): void {
  const authorizers = types.map((type) => ({ type, name: type.toLowerCase() }));
  const apiVersion = "apiserver.config.k8s.io/v1";
  writeFileSync(
    file,
    JSON.stringify({ apiVersion, kind: "AuthorizationConfiguration", authorizers }),
  );
}

it("reloads the authorizers, and keeps the old ones while the file is invalid", async () => {
  const clock = new VirtualClock();
  const errors: unknown[] = [];
  const logger = {
    ...silentLogger,
    error: (_text: string, fields?: Readonly<Record<string, unknown>>) =>
      void errors.push(fields?.["error"]),
  };
  let latest: readonly OpenedAuthorizer[] = [];
  writeConfig("RBAC");
  const close = reloadAuthorizationFile(file, readAuthorizationFile(file), {
    clock,
    logger,
    replace: (authorizers) => void (latest = authorizers),
  });
  const afterReload =
    <T>(look: () => T) =>
    () => {
      clock.advance(5_000);
      return look();
    };
  writeConfig("Node", "RBAC");
  await expect.poll(afterReload(() => latest)).toEqual(["Node", "RBAC"]);
  writeConfig("Node");
  await expect.poll(afterReload(() => errors)).toEqual(["missing required types: [RBAC]"]);
  writeConfig("Nobody", "RBAC");
  await expect.poll(afterReload(() => errors.at(-1))).toContain('Unsupported value: "Nobody"');
  rmSync(file);
  await expect.poll(afterReload(() => errors.at(-1))).toContain("ENOENT");
  clock.advance(5_000);
  expect([errors.length, latest]).toEqual([3, ["Node", "RBAC"]]);
  writeConfig("RBAC", "Node");
  await expect.poll(afterReload(() => latest)).toEqual(["RBAC", "Node"]);
  close();
});
