import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { VirtualClock } from "@sagong/base";
import { IS_WINDOWS } from "@sagong/base/real";
import { fileURLToPath } from "node:url";
import type { Command } from "@sagong/base/terminal";
import { type CommandResult, typeCommand } from "@sagong/base/testing";
import { describe, expect, it, onTestFinished } from "vitest";
import { importCommand } from "./import-command.ts";

/** The images of these tests are in no registry. Only `db` has a `VOLUME`. */
const importOffline: Command = (args, io) =>
  importCommand(args, io, async (name) => {
    if (name === "private") throw new Error("access denied");
    return name === "db" ? ["/var/lib/db"] : [];
  });

function createProject(files: Readonly<Record<string, string | Uint8Array>>): {
  readonly dir: string;
  readonly type: (...args: string[]) => Promise<CommandResult>;
} {
  const dir = mkdtempSync(join(tmpdir(), "sagong-import-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(dir, name), text);
  return {
    dir,
    type: (name = "", ...args) =>
      typeCommand(importOffline, [join(dir, name), ...args], new AbortController().signal),
  };
}

const COMPOSE =
  "services:\n  web:\n    image: nginx:1\n    environment:\n      A: ü\n    restart: always\n";

describe("sagong import", () => {
  it("produces the output that its documentation shows", async () => {
    const page = readFileSync(
      fileURLToPath(new URL("../../../../docs/develop/import.md", import.meta.url)),
      "utf8",
    );
    const [source = "", manifests] = [...page.matchAll(/^```yaml\n([\s\S]*?)^```$/gm)].map(
      ([, text = ""]) => text,
    );
    const { type } = createProject({ "compose.yaml": source });
    const { code, out, err } = await type("compose.yaml");
    expect({ code, out }).toEqual({ code: 0, out: manifests });
    expect(page).toContain(err);
  });

  it.each([
    ["a byte-order mark", (text: string) => `\uFEFF${text}`, "utf8"],
    ["Windows line endings", (text: string) => text.replaceAll("\n", "\r\n"), "utf8"],
    ["UTF-16", (text: string) => `\uFEFF${text}`, "utf16le"],
    ["empty documents around it", (text: string) => `---\n---\n${text}...\n---\n# end\n`, "utf8"],
    ["tabs in comments", (text: string) => `#\tx\n${text}\t\n`, "utf8"],
  ] as const)(
    "gives the same result for a file with %s as for a clean file",
    async (_name, change, encoding) => {
      const { type } = createProject({
        "clean.yaml": COMPOSE,
        "other.yaml": Buffer.from(change(COMPOSE), encoding),
      });
      const clean = await type("clean.yaml");
      expect(clean).toMatchObject({ code: 0, err: "" });
      expect(await type("other.yaml")).toEqual(clean);
    },
  );

  it("gives a claim to each VOLUME of an image, and names an image that it cannot read", async () => {
    const services = "{a: {image: db}, b: {image: private}, c: {image: db, x-ephemeral: true}}";
    const { out, err } = await createProject({ "compose.yaml": `services: ${services}` }).type("");
    expect(new Set(out.match(/\w--var-lib-db/g))).toEqual(new Set(["a--var-lib-db"]));
    for (const text of [out, err]) expect(text).toMatch(/services\.b\.image: .*access denied/);
  });

  it("fails with --strict if it cannot read an image, unless the service needs no such files", async () => {
    const { type } = createProject({
      "kept.yaml": "services: {a: {image: private}}",
      "ephemeral.yaml": "services: {a: {image: private, x-ephemeral: true}}",
    });
    expect(await type("kept.yaml", "--strict")).toMatchObject({ code: 1, out: "" });
    expect(await type("ephemeral.yaml", "--strict")).toMatchObject({ code: 0 });
  });

  it("waits only seconds for images that never arrive", async () => {
    const { dir } = createProject({ "compose.yaml": "services: {a: {image: a}, b: {image: b}}" });
    const clock = new VirtualClock();
    const importSilent: Command = (args, io) =>
      importCommand(
        args,
        io,
        () => new Promise(() => setImmediate(() => clock.advance(10_000))),
        clock,
      );
    const { code, err } = await typeCommand(importSilent, [dir], new AbortController().signal);
    expect(code).toBe(0);
    expect(err.match(/no answer within 10 s/g)).toHaveLength(2);
  });

  it("reports why it cannot read a file", async () => {
    const { dir, type } = createProject({
      "latin.yaml": Buffer.from(COMPOSE, "latin1"),
      "two.yaml": "a: 1\n---\nb: 1\n",
    });
    expect((await type("latin.yaml")).err).toBe(
      `error: cannot read ${dir}/latin.yaml: line 5 is not UTF-8: save the file as UTF-8\n`,
    );
    expect((await type("two.yaml")).err).toBe(`error: ${dir}/two.yaml has no services\n`);
    expect((await type("none.yaml")).err).toMatch(/^error: cannot read .*none\.yaml: ENOENT/);
    expect(await type("")).toMatchObject({
      code: 1,
      err: expect.stringContaining("has no compose file"),
    });
  });

  it("prints no manifest that the API would reject", async () => {
    const { type } = createProject({
      "compose.yaml": `${COMPOSE}    command: ${"a".repeat(300_000)}`,
    });
    const { code, out, err } = await type("");
    expect({ code, out }).toEqual({ code: 1, out: "" });
    expect(err).toContain('error: Kubernetes would refuse the result: Deployment.apps "web"');
  });

  it("accepts a folder as docker compose does, and writes a file for each service", async () => {
    const { dir, type } = createProject({
      "docker-compose.yml": "services: {web: {image: nginx:1}, db: {image: redis:7}}",
      "docker-compose.override.yml": "services: {web: {image: nginx:2, pids_limit: 100}}",
    });
    mkdirSync(join(dir, "out"));
    const out = join(dir, "out");
    expect(await type("", "-o", out)).toMatchObject({
      code: 0,
      out: `${out}/web.yaml\n${out}/db.yaml\n`,
    });
    expect(readdirSync(out)).toEqual(["db.yaml", "web.yaml"]);
    expect(statSync(join(out, "db.yaml")).mode & 0o777).toBe(IS_WINDOWS ? 0o666 : 0o600);
    expect(readFileSync(join(out, "web.yaml"), "utf8")).toMatch(
      /\n# services\.web\.pids_limit: .*\napiVersion: apps\/v1\n[\s\S]* image: nginx:2\n/,
    );
    expect(await type("", "--strict")).toMatchObject({ code: 1, out: "" });
  });

  it("builds images with --build, and writes no manifests if a build fails", async () => {
    const { dir, type } = createProject({
      "compose.yaml": "name: shop\nservices: {web: {build: ., restart: always}}",
      Dockerfile: "FROM scratch",
    });
    const hint = /^Note: services\.web\.build: .*\nNote: --build builds these images now\n$/;
    expect(await type("")).toMatchObject({ code: 0, err: expect.stringMatching(hint) });
    mkdirSync(join(dir, "bin"));
    const script = `#!/bin/sh\nfor last; do :; done\necho "$1 $4 $5 $last" >&2\nexit 3\n`;
    writeFileSync(join(dir, "bin/docker"), script, { mode: 0o755 });
    const env = { PATH: join(dir, "bin"), TMPDIR: dir, HOME: dir };
    const { signal } = new AbortController();
    expect(await typeCommand(importCommand, [dir, "--build"], signal, env)).toEqual({
      code: 3,
      out: "",
      err: `error: cannot build web:\nbuild --tag shop-web ${dir}\n`,
    });
  });
});
