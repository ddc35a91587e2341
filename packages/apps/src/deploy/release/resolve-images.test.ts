import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { KubeObject } from "@sagong/api";
import { realClock } from "@sagong/base/real";
import { typeCommand } from "@sagong/base/testing";
import { buildImage, defaultStoreFolder, ImageStore, type NamedImage } from "@sagong/node/images";
import { commandContext } from "@sagong/orchestrator/parts";
import { afterAll, beforeAll, beforeEach, expect, it, vi } from "vitest";
import { readOutgoingImage } from "../images/outgoing-image.ts";
import type { ReleasedImage } from "./release.ts";
import { type ImageChoice, resolveImages } from "./resolve-images.ts";

const POD = {
  kind: "Deployment",
  apiVersion: "apps/v1",
  metadata: { name: "db" },
  spec: { template: { spec: { containers: [{ name: "db", image: "shop-db" }] } } },
} as KubeObject;
const FULL_NAME = "docker.io/library/shop-db:latest";
const RELEASED = { reference: "sagong.alt/shop/db@sha256:a", sentDigest: "sha256:a", inputs: "1" };
const env = { HOME: mkdtempSync(join(tmpdir(), "sagong-resolve-")) };
let target: NamedImage["target"];

/** The store of root is not below HOME. */
function actAsUser(): void {
  vi.spyOn(process, "getuid").mockReturnValue(1000);
}

beforeEach(actAsUser);
beforeAll(async () => {
  actAsUser();
  const folder = join(env.HOME, "root");
  mkdirSync(folder);
  const store = await ImageStore.open(defaultStoreFolder(env), realClock());
  ({ target } = await buildImage(store, "shop-db", { folder, config: {} }));
});
afterAll(() => rmSync(env.HOME, { recursive: true }));

async function resolve(inputs: string | undefined, other: Partial<ImageChoice> = {}) {
  const choice: ImageChoice = {
    objects: [POD],
    built: new Map([[FULL_NAME, { target, inputs }]]),
    before: { "shop-db": RELEASED },
    pull: false,
    isInCluster: (reference) => Promise.resolve(reference === RELEASED.reference),
    ...other,
  };
  let image: ReleasedImage | undefined;
  await typeCommand(
    async (_args, io) => {
      image = (await resolveImages(choice, commandContext(io))).images["shop-db"];
      return 0;
    },
    [],
    new AbortController().signal,
    env,
  );
  return image;
}

function ownBuild(inputs?: string): ReleasedImage {
  return { reference: `shop-db@${target.digest}`, sentDigest: target.digest, inputs };
}

it("keeps the released image if another build has the same inputs", async () => {
  expect(await resolve("1")).toEqual(RELEASED);
});

it("releases the new build if the inputs differ or are unknown", async () => {
  expect(await resolve("2")).toEqual(ownBuild("2"));
  const before = { "shop-db": { ...RELEASED, inputs: undefined } };
  expect(await resolve(undefined, { before })).toEqual(ownBuild());
});

it("releases the new build with --pull, or if the cluster has lost the image", async () => {
  expect(await resolve("1", { pull: true })).toEqual(ownBuild("1"));
  expect(await resolve("1", { isInCluster: () => Promise.resolve(false) })).toEqual(ownBuild("1"));
});

it("releases and sends its own build after another checkout has taken the name", async () => {
  const store = await ImageStore.open(defaultStoreFolder(env), realClock());
  const folder = join(env.HOME, "branch");
  mkdirSync(join(folder, "feature"), { recursive: true });
  const other = await buildImage(store, "shop-db", { folder, config: {} });
  expect(other.target.digest).not.toBe(target.digest);
  expect(await resolve("2")).toEqual(ownBuild("2"));
  const place = { namespace: "shop", platform: "linux/amd64" };
  const { reference } = await readOutgoingImage(store, ownBuild().reference, place);
  expect(reference).toBe(`sagong.alt/shop/shop-db@${target.digest}`);
});
