/** Builds images from a Dockerfile with `sagong image build`, and runs them in a test cluster. */
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { removeTreeSync } from "@sagong/base/real";
import { missingForImages, writeShellRoot } from "@sagong/node/testing";
import { startCluster } from "@sagong/orchestrator/testing";
import { expect, it, onTestFinished } from "vitest";
import { hasMachines, Machine } from "../support/machines.ts";
import { findTool, run } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";
import { SAGONG } from "../support/sagong-program.ts";
import { spawnDaemon } from "../support/spawn-daemon.ts";

const DOCKERFILE = `FROM scratch
COPY root /
COPY greeting /srv/
USER web
WORKDIR /srv
ENTRYPOINT ["sh", "-c", "cat greeting; id -un; exec sleep 1000"]
`;
const canRun = missingForImages(process.env) === undefined && findTool("buildah") !== undefined;

it.skipIf(!canRun)(
  "a pod of startCluster({ containers: 'images' }) runs a built image",
  async () => {
    const dir = mkdtempSync(join(tmpdir(), "sagong-built-images-"));
    onTestFinished(() => removeTreeSync(dir));
    writeShellRoot(join(dir, "context/root"));
    writeFileSync(join(dir, "context/greeting"), "hello\n");
    writeFileSync(join(dir, "context/Dockerfile"), DOCKERFILE);
    // The builder keeps its own images in this folder, too.
    const env = builderStorage(dir);
    const image = `localhost/greeting-${process.pid}:1`;
    const words = ["image", "build", "--builder", "buildah", "--tag", image, join(dir, "context")];
    const built = await run(process.execPath, [SAGONG, ...words], { env });
    expect(built).toMatchObject({ code: 0 });
    onTestFinished(async () => {
      await run(process.execPath, [SAGONG, "image", "rm", image]);
    });

    await using cluster = await startCluster({ containers: "images", network: "host" });
    await cluster.apply({
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: "greeting" },
      spec: { containers: [{ name: "main", image }] },
    });
    await cluster.ready("pod/greeting", { timeoutMs: 60_000 });
    await expect.poll(() => cluster.logs("pod/greeting")).toBe("hello\nweb\n");
  },
);

it.skipIf(!canRun || !hasMachines())("buildah resolves FROM golang to docker.io", async () => {
  const dir = mkdtempSync(join(tmpdir(), "sagong-short-names-"));
  onTestFinished(() => removeTreeSync(dir));
  const machine = await Machine.open("builder");
  onTestFinished(() => machine.close());
  const sagong = `${process.execPath} ${SAGONG}`;
  const mirror = "127.0.0.1:5000";
  const [enter = "", ...words] = machine.prefix;
  const serve = `exec ${sagong} registry --listen ${mirror} --data-dir ${dir}/mirror`;
  const registry = spawnDaemon(enter, [...words, "sh", "-c", serve]);
  const ended = once(registry, "exit");
  onTestFinished(async () => {
    registry.kill();
    await ended;
  });
  mkdirSync(join(dir, "base"));
  writeFileSync(join(dir, "base/version"), "from the mirror");
  const [base, store] = [`${mirror}/library/golang:latest`, `--store ${dir}/store`];
  await machine.runOrThrow(`${sagong} image build-from-folder ${dir}/base ${base} ${store}`);
  await retryUntil("the mirror has the image", 60_000, () =>
    machine.runOrThrow(`${sagong} image push ${base} ${store}`),
  );
  const settings = join(dir, "registries.conf");
  writeFileSync(
    settings,
    `[[registry]]\nlocation = "docker.io"\n[[registry.mirror]]\nlocation = "${mirror}"\ninsecure = true\n`,
  );
  writeFileSync(join(dir, "base/Dockerfile"), "FROM golang\nENV BUILT=yes\n");
  const env = { ...builderStorage(dir), CONTAINERS_REGISTRIES_CONF: settings };

  await machine.runOrThrow(
    `${sagong} image build --builder buildah -t app:1 ${dir}/base ${store}`,
    {
      env,
    },
  );
  await machine.runOrThrow(`${sagong} image unpack app:1 ${dir}/app ${store}`);
  expect(readFileSync(join(dir, "app/version"), "utf8")).toBe("from the mirror");
});

function builderStorage(dir: string): Readonly<Record<string, string>> {
  mkdirSync(join(dir, "builder"));
  writeFileSync(
    join(dir, "storage.conf"),
    `[storage]\ndriver = "vfs"\ngraphroot = "${dir}/builder/graph"\nrunroot = "${dir}/builder/run"\n`,
  );
  return { CONTAINERS_STORAGE_CONF: join(dir, "storage.conf") };
}
