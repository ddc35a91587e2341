import { execFileSync } from "node:child_process";
import {
  chmodSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import {
  digestOf,
  diskFiles,
  recordOf,
  ServiceBuilds,
  settingsText,
  withRecord,
} from "@sagong/apps/project";
import { assertDefined } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { typeCommand } from "@sagong/base/testing";
import { importFiles } from "@sagong/compose";
import { ImageStore } from "@sagong/node/images";
import { beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { imageCommand } from "./image-command.ts";

let dir = "";
/** Lines that the last round has printed. */
let said: string[] = [];
/** Digest of the inputs of the first service in the last round. */
let inputs: string | undefined;

function write(name: string, text: string): void {
  mkdirSync(dirname(join(dir, name)), { recursive: true });
  writeFileSync(join(dir, name), text);
}

/** Installs a fake program with a builder's name. Each of its builds runs the script `during`. */
function install(builder: string): void {
  const script = `#!/bin/sh
PATH=/usr/bin:/bin; cd ${dir}
case $1 in
images) cat images ;;
build) all=$*; echo "$all" >>calls
  while [ $# -gt 0 ]; do
    case $1 in
    --iidfile) echo id >"$2" ;;
    --tag) echo "id localhost/$2:latest" >>images; sort -uo images images ;;
    --file) cp "$2.dockerignore" patterns ;;
    esac; shift
  done
  echo "STEP 1/1: FROM scratch"; . ./during ;;
push) cp saved.tar "\${4#docker-archive:}" ;;
save) while [ "$1" != --output ]; do shift; done; cp saved.tar "$2" ;;
esac`;
  rmSync(join(dir, "bin"), { recursive: true, force: true });
  write(`bin/${builder}`, script);
  write("bin/git", `#!/bin/sh\nPATH=${process.env["PATH"]} exec git "$@"`);
  for (const name of [builder, "git"]) chmodSync(join(dir, "bin", name), 0o755);
}

beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), "sagong-builds-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  for (const name of ["during", "images", "shop/a.txt"]) write(name, "");
  write("shop/Dockerfile", "FROM scratch");
  const store = ["--store", join(dir, "source")];
  const { signal } = new AbortController();
  await typeCommand(imageCommand, ["build-from-folder", `${dir}/shop`, "a:1", ...store], signal);
  await typeCommand(imageCommand, ["save", "a:1", "-o", `${dir}/saved.tar`, ...store], signal);
  install("buildah");
});

/** Runs one round of builds. Resolves with the arguments of each build. */
async function build(
  compose: string,
  {
    isForced = false,
    env = {},
    folder = "shop",
    beforeEnd = async (): Promise<unknown> => undefined,
  } = {},
): Promise<string[]> {
  write("calls", "");
  write(`${folder}/compose.yaml`, compose);
  said = [];
  const paths = [join(dir, folder, "compose.yaml")];
  const environment = { PATH: join(dir, "bin"), TMPDIR: dir, HOME: dir, ...env };
  const { workloads } = importFiles({
    paths,
    files: diskFiles(undefined),
    environment,
    profiles: [],
  });
  let failure: unknown;
  await typeCommand(
    async (_args, io) => {
      const builds = new ServiceBuilds(workloads, {
        io,
        clock: realClock(),
        say: (line) => said.push(line),
        dataDir: join(dir, folder, ".sagong"),
        storeFolder: join(dir, "store"),
        isForced,
      });
      await Promise.all(workloads.map((one) => builds.resultOf(one))).then(
        ([first]) => (inputs = first?.inputs),
        (error) => (failure = error),
      );
      await beforeEnd();
      await builds.close();
      return 0;
    },
    [],
    new AbortController().signal,
    environment,
  );
  if (failure !== undefined) throw failure;
  return readFileSync(join(dir, "calls"), "utf8").split("\n").slice(0, -1);
}

const WEB = "services: {web: {build: .}}";

it("builds once for services with the same build, and shows the steps", async () => {
  const calls = await build("services: {a: {build: .}, b: {build: .}, c: {build: {context: .}}}");
  expect(calls).toEqual([expect.stringContaining("--tag shop-a --tag shop-b --tag shop-c")]);
  expect(calls[0]).toContain("--format docker");
  expect(said).toEqual([
    "Building a, b, c: 1/1 FROM scratch",
    expect.stringMatching(/^Building a, b, c … [\d.]+ s$/),
  ]);
});

it("builds different images concurrently", async () => {
  // Each build waits for the start of the other one.
  write("during", 'while [ "$(wc -l <calls)" -lt 2 ]; do sleep 0.02; done');
  expect(await build("services: {a: {build: .}, b: {build: {target: b}}}")).toHaveLength(2);
});

it.each([
  { action: "rebuilds", version: [], count: 1 },
  { action: "reuses", version: ["2"], count: 0 },
])("$action an image whose inputs have the version $version", async ({ version, count }) => {
  await build(WEB);
  const paths = [join(dir, "shop/compose.yaml")];
  const { workloads } = importFiles({
    paths,
    files: diskFiles(undefined),
    environment: {},
    profiles: [],
  });
  const text = settingsText(assertDefined(workloads[0]?.build, "web has a build"));
  // Earlier releases wrote no version, and their images may contain credentials.
  const settings = digestOf([...version, text, "FROM scratch"]);
  const store = await ImageStore.open(join(dir, "store"), realClock());
  for (const image of await store.list()) {
    const record = recordOf(image);
    if (record) await store.name([image.name], withRecord(image.target, { ...record, settings }));
  }
  expect(await build(WEB)).toHaveLength(count);
});

it("has other inputs than an earlier release, so that its image is replaced on the servers", async () => {
  await build("services: {web: {build: ., platform: linux/amd64}}");
  expect(inputs).toBeDefined();
  expect(inputs).not.toBe("bc63091d4491f62625f86716ba2ee1a220c64d9a3a0633bb5ded80d05e61f9b5");
});

it("builds only after one of the build's inputs has changed", async () => {
  write("shop/.dockerignore", "*.log\n!keep.log\ncompose.yaml\nDockerfile\n");
  write("shop/Dockerfile", "FROM base");
  const steps: readonly (readonly [string, () => void, number])[] = [
    ["first start", () => {}, 1],
    ["no change", () => {}, 0],
    ["same content", () => write("shop/a.txt", ""), 0],
    ["ignored file", () => write("shop/a.log", "1"), 0],
    ["access to servers", () => write("shop/.sagong-deploy/kubeconfig", "1"), 0],
    ["data of the cluster", () => write("shop/.sagong/lock", "1"), 0],
    ["exception", () => write("shop/keep.log", "1"), 1],
    ["same size", () => write("shop/keep.log", "2"), 1],
    ["mode", () => chmodSync(join(dir, "shop/a.txt"), 0o755), 1],
    ["removed file", () => rmSync(join(dir, "shop/a.txt")), 1],
    ["ignored Dockerfile", () => write("shop/Dockerfile", "FROM base\nUSER 1"), 1],
    ["base image", () => write("images", "new localhost/base:latest\n"), 1],
  ];
  for (const [name, change, count] of steps) {
    change();
    expect({ name, count: (await build(WEB)).length }).toEqual({ name, count });
  }
  expect(readFileSync(join(dir, "patterns"), "utf8")).toMatch(
    /^\*\.log\n[^]*\n\.sagong\n\*\*\/\.sagong\n\*\*\/\.sagong-deploy$/,
  );
  expect(await build(WEB, { isForced: true })).toHaveLength(1);
  expect(await build("services: {web: {build: {args: [A=1]}}}")).toHaveLength(1);
});

it("gives a copy in another folder the same digest of inputs, until an input differs", async () => {
  const compose = `services:
  web: {build: {context: web, additional_contexts: {base: "service:base", more: ./more}}}
  base: {build: {context: base, dockerfile: Other}}`;
  write("shop/web/Dockerfile", "FROM base");
  write("shop/base/Other", "FROM debian");
  write("shop/more/a.txt", "");
  write("images", "one docker.io/library/debian:latest\n");
  await build(compose);
  const seen = [inputs];
  cpSync(join(dir, "shop"), join(dir, "copy/shop"), { recursive: true });
  // The other machine has built its own base image.
  write("images", "sha256:one debian:latest\nother localhost/shop-base:latest\n");
  expect(await build(compose, { folder: "copy/shop" })).toHaveLength(2);
  expect(inputs).toBe(seen[0]);
  expect(await build(compose, { folder: "copy/shop" })).toEqual([]);
  expect(inputs).toBe(seen[0]);
  for (const [name, text] of [
    ["shop/web/a.txt", ""],
    ["shop/more/a.txt", "1"],
    ["shop/base/a.txt", ""],
    ["images", "two debian:latest\n"],
  ] as const) {
    write(name, text);
    await build(compose);
    expect([undefined, ...seen]).not.toContain(inputs);
    seen.push(inputs);
  }
});

it.each([
  ["a tag that the builder does not list", "FROM debian", "{context: .}"],
  ["a download", "FROM scratch\nADD https://example.invalid/a /", "{context: .}"],
  ["a secret argument", "FROM scratch", "{args: [NPM_TOKEN=abcdefgh]}"],
  ["a build without the cache", "FROM scratch", "{no_cache: true}"],
  ["a build that pulls", "FROM scratch", "{pull: true}"],
])("has no digest of inputs for %s", async (_title, dockerfile, settings) => {
  write("shop/Dockerfile", dockerfile);
  expect(await build(`services: {web: {build: ${settings}}}`)).toHaveLength(1);
  expect(inputs).toBeUndefined();
});

it("builds again if a file changed during the build, even if the change was undone", async () => {
  write("during", "echo new >shop/a.txt");
  await build(WEB);
  expect(inputs).toBeUndefined();
  write("during", "");
  write("shop/a.txt", "");
  expect(await build(WEB)).toHaveLength(1);
});

it("builds another service's image first, and refuses a dependency cycle", async () => {
  const compose = `services:
  app: {build: {dockerfile_inline: FROM shop-web}}
  web: {build: {additional_contexts: {base: "service:base"}}}
  base: {build: {target: base}, profiles: [tools]}`;
  const calls = await build(compose);
  expect(calls.map((call) => /--tag (\S+)/.exec(call)?.[1])).toEqual([
    "shop-base",
    "shop-web",
    "shop-app",
  ]);
  expect(calls[1]).toContain("--build-context base=docker-image://shop-base");
  expect(await build(compose)).toEqual([]);
  write("shop/Dockerfile", "FROM shop-app");
  await expect(build(compose)).rejects.toThrow("built from each other: app → web → ");
});

const layered = (checkout: string): string => `services:
  web: {build: {dockerfile_inline: FROM shop-base, target: ${checkout}-web}}
  base: {build: {target: ${checkout}-base}}`;

it("lets no other checkout build a base between that base and its user", async () => {
  cpSync(join(dir, "shop"), join(dir, "copy/shop"), { recursive: true });
  await Promise.all([build(layered("a")), build(layered("b"), { folder: "copy/shop" })]);
  const order = readFileSync(join(dir, "calls"), "utf8").match(/(?<=--target )\S+/g);
  expect(order?.join()).toMatch(/^(.)-base,\1-web,(.)-base,\2-web$/);
});

it("builds a base again if its name leads to another image in the builder", async () => {
  await build(layered("a"));
  write("images", "other localhost/shop-base:latest\n");
  expect((await build(layered("a")))[0]).toContain("--target a-base");
});

it("follows the branch of a Git repository", async () => {
  const commit = (): void => {
    const user = ["-c", "user.name=Test", "-c", "user.email=test@example.com"];
    for (const words of [
      ["-c", "init.defaultBranch=main", "init", "-q"],
      ["add", "."],
      [...user, "commit", "-qm", "Next"],
    ])
      execFileSync("git", words, { cwd: join(dir, "shop.git") });
  };
  write(".gitconfig", `[url "file://${dir}/"]\ninsteadOf = https://example.invalid/\n`);
  write("shop.git/web/Dockerfile", "FROM scratch");
  commit();
  const compose = "services: {web: {build: 'https://example.invalid/shop.git#main:web'}}";
  expect(await build(compose)).toEqual([expect.stringMatching(/\/git-0\/web$/)]);
  expect(await build(compose)).toEqual([]);
  write("shop.git/web/new", "");
  commit();
  expect(await build(compose)).toHaveLength(1);
});

it.each(["buildah", "podman", "docker"])(
  "passes the build settings to %s, and hides secrets",
  async (name) => {
    install(name);
    write("shop/key", "first-line\nsecond-line\n");
    write("during", 'echo "$NPM_TOKEN $SAGONG_BUILD_SECRET_0"; cat shop/key; exit 4');
    const compose = `
secrets: {a: {environment: A}, key: {file: key}}
services:
  web:
    build: {args: [NPM_TOKEN, V=1], secrets: [a, key], ssh: [default], labels: [l=1], network: host,
      extra_hosts: [db=10.0.0.1], shm_size: 1k, ulimits: {nofile: 9}, cache_from: [c:1], pull: true}`;
    const env = { A: "from-variable", NPM_TOKEN: "from-argument" };
    await expect(build(compose, { env })).rejects.toMatchObject({
      exitCode: 4,
      message: "cannot build web:\nSTEP 1/1: FROM scratch\n*** ***\n***\n***",
    });
    const call = readFileSync(join(dir, "calls"), "utf8");
    expect(call).toContain(
      `--build-arg NPM_TOKEN --build-arg V=1 --label l=1 --secret id=a,env=SAGONG_BUILD_SECRET_0 --secret id=key,src=${dir}/shop/key ` +
        "--ssh default --network host --add-host db:10.0.0.1 --shm-size 1024 --ulimit nofile=9:9 " +
        (name === "docker" ? "--cache-from c:1 --pull " : "--pull=always "),
    );
    expect(said.some((line) => line.includes("build.cache_from: is ignored"))).toBe(
      name !== "docker",
    );
  },
);

it.each([
  ["docker", "COPY . .", "."],
  ["buildah", "RUN --mount=type=bind,target=/src make", "."],
  ["podman", "COPY --from=all . .", "{context: web, additional_contexts: {all: .}}"],
])("gives %s no folder with credentials for %s", async (builder, step, settings) => {
  install(builder);
  for (const folder of ["shop", "shop/web"]) write(`${folder}/Dockerfile`, `FROM scratch\n${step}`);
  write("shop/.sagong/pki/ca.key", "");
  write("shop/.sagong-deploy/kubeconfig", "");
  write("during", 'for one in $all; do [ ! -d "${one#*=}" ] || ls -AR "${one#*=}"; done >received');
  const compose = `services: {web: {build: ${settings}}}`;
  await build(compose);
  const received = readFileSync(join(dir, "received"), "utf8");
  expect(received).toContain("a.txt");
  expect(received).not.toMatch(/ca\.key|kubeconfig/);
  expect(await build(compose)).toEqual([]);
});

it("builds again if another command removes the image while the inputs are read", async () => {
  await build(WEB);
  const store = await ImageStore.open(join(dir, "store"), realClock());
  const known = await store.list();
  await store.collectGarbage({ bytesMax: 0 });
  const list = vi.spyOn(ImageStore.prototype, "list").mockResolvedValueOnce(known);
  onTestFinished(() => list.mockRestore());
  expect(await build(WEB)).toHaveLength(1);
});

it("keeps an image until the round ends, even if another command removes it", async () => {
  await build(WEB);
  const store = await ImageStore.open(join(dir, "store"), realClock());
  const digests = async () => (await store.blobs.list()).map(({ digest }) => digest);
  const before = await digests();
  for (const digest of before) utimesSync(store.blobs.path(digest), 1, 1);
  await build(WEB, { beforeEnd: () => store.collectGarbage({ bytesMax: 0 }) });
  expect(await digests()).toEqual(before);
});
