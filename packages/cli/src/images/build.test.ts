import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type CommandResult, typeCommand } from "@sagong/base/testing";
import { beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { imageCommand } from "./image-command.ts";

let dir = "";

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "sagong-build-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  for (const folder of ["bin", "Shop"]) mkdirSync(join(dir, folder));
});

/** Installs a fake program with a builder's name. The program records its arguments in a file. */
function installFakeBuilder(builder: string, script: string): void {
  const program = join(dir, "bin", builder);
  writeFileSync(program, `#!/bin/sh\necho "$*" >>${dir}/calls\n${script}`);
  chmodSync(program, 0o755);
}

const type = (...words: readonly string[]): Promise<CommandResult> =>
  typeCommand(
    imageCommand,
    [...words, "--store", join(dir, "store")],
    new AbortController().signal,
    { PATH: join(dir, "bin"), TMPDIR: dir },
  );

/**
 * Installs a fake Docker that uses containerd's image store. Such a Docker cannot save an image by
 * the id that it reports.
 */
async function installDocker(): Promise<void> {
  writeFileSync(join(dir, "Shop/a"), "1");
  await type("build-from-folder", join(dir, "Shop"), "other:1");
  await type("save", "other:1", "-o", join(dir, "saved.tar"));
  installFakeBuilder(
    "docker",
    `case $1 in
build) echo "Step 1" >&2; echo sha256:abc >"$3" ;;
save) case $4 in */shop:?*) /bin/cp ${dir}/saved.tar "$3" ;; *) echo "No such image: $4" >&2; exit 1 ;; esac ;;
esac
`,
  );
}

describe("sagong image build", () => {
  it("builds with docker, and stores the image under all its tags", async () => {
    await installDocker();
    const flags = ["-f", "F", "--build-arg", "A=1", "--build-arg", "B", "--target", "t"];
    const more = ["--platform", "linux/arm64", "--no-cache"];
    const built = await type("build", "-t", "shop:1", "-t", "x.io/shop:2", ...flags, ...more, dir);
    expect(built).toMatchObject({ code: 0, err: "Step 1\n" });
    expect(built.out).toMatch(/^Built shop:1, [a-f\d]{12}\n$/);
    const [line = "", save, remove] = readFileSync(join(dir, "calls"), "utf8").split("\n");
    const [own] = /\S+:building-\S+/.exec(line) ?? [];
    expect([save?.split(" ").at(-1), remove]).toEqual([own, `rmi ${own}`]);
    expect(line.replace(/^build --iidfile \S+ /, "")).toBe(
      `--tag shop:1 --tag x.io/shop:2 --tag ${own} --file F --build-arg A=1 --build-arg B --target t --platform linux/arm64 --no-cache ${dir}`,
    );
    expect((await type("ls")).out).toMatch(/\nshop +1 .*\nx\.io\/shop +2 /);
  });

  it("names the image after its folder, and explains how to use it in a pod", async () => {
    await installDocker();
    const built = await type("build", join(dir, "Shop"));
    expect(built.out).toMatch(/^Built shop:latest, /);
    expect(built.err).toContain("--image=shop:latest --image-pull-policy=IfNotPresent\n");
  });

  it.each([".sagong", ".sagong-deploy"])("omits %s, as does build-from-folder", async (name) => {
    const shop = join(dir, "Shop");
    writeFileSync(join(shop, "Dockerfile"), "FROM scratch");
    writeFileSync(join(shop, ".dockerignore"), "Dockerfile\n*.log");
    writeFileSync(join(shop, "a.log"), "");
    const clean = await type("build-from-folder", shop, "shop:1");
    mkdirSync(join(shop, name));
    writeFileSync(join(shop, name, "key"), "");
    expect(await type("build-from-folder", shop, "shop:1")).toEqual(clean);
    installFakeBuilder("docker", 'for last; do :; done; /bin/ls -A "$last"; exit 1');
    expect((await type("build", shop)).err).toBe(".dockerignore\nDockerfile\n");
  });

  it("exits with the builder's exit code", async () => {
    installFakeBuilder("podman", "echo 'no such stage' >&2; exit 125");
    expect(await type("build", dir)).toEqual({ code: 125, out: "", err: "no such stage\n" });
  });

  it("names the command that installs a builder", async () => {
    const { code, err } = await type("build", join(dir, "Shop"));
    expect(code).toBe(1);
    expect(err).toMatch(/No program to build images is installed\. To install one: .*buildah/);
  });
});
