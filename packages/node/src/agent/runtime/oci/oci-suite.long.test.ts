import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { seededRandom, silentLogger } from "@sagong/base";
import { randomSeed, realClock } from "@sagong/base/real";
import { type RuntimeFixture, runtimeSuite } from "@sagong/fixtures/runtime-suite";
import { afterAll } from "vitest";
import { buildImage } from "../../../images/archive/build-image.ts";
import { ImageStore } from "../../../images/store/image-store.ts";
import { usesCgroupV2 } from "../cgroups/find-cgroups.ts";
import { LoopbackNetwork } from "../network/loopback-network.ts";
import type { ContainerRuntime } from "../runtime.ts";
import { type OciRuntimeOptions, openOciRuntime } from "./oci-runtime.ts";
import { findTool } from "./runc.ts";
import { missingForImages, writeShellRoot } from "./testing/shell-image.ts";

const dir = mkdtempSync(join(tmpdir(), "sagong-oci-"));
const imageDir = join(dir, "images");
const IMAGE = "localhost/shell:1";
afterAll(() => rmSync(dir, { recursive: true, force: true }));

const open = (options: Pick<OciRuntimeOptions, "rootDir" | "program">): Promise<ContainerRuntime> =>
  openOciRuntime(
    { imageDir, network: new LoopbackNetwork("127.95.0.0/16"), ...options },
    { clock: realClock(), random: seededRandom(randomSeed()), logger: silentLogger },
  );

const fixture: RuntimeFixture = {
  lacks: missingForImages(process.env),
  open: (rootDir) => open({ rootDir }),
  image: async (runtime) => {
    const known = await runtime.images?.imageStatus(IMAGE);
    if (known) return { image: IMAGE, imageId: known.id };
    const folder = join(dir, "root");
    writeShellRoot(folder);
    const store = await ImageStore.open(imageDir, realClock());
    await buildImage(store, IMAGE, { folder, config: { Cmd: ["sh"] } });
    return { image: IMAGE, imageId: (await runtime.images?.imageStatus(IMAGE))?.id };
  },
};

runtimeSuite("OciRuntime", fixture);
runtimeSuite("OciRuntime with users of the pod's own", {
  ...fixture,
  sandbox: { userNamespace: { hostId: 0x1234_0000, length: 65_536 } },
});

const crun = findTool("crun");
const lacksCrun = crun === undefined ? "needs crun" : undefined;
const lacksGroups = usesCgroupV2() ? undefined : "needs control groups of version 2";
runtimeSuite("OciRuntime with crun", {
  ...fixture,
  lacks: fixture.lacks ?? lacksCrun ?? lacksGroups,
  open: (rootDir) => open({ rootDir, program: crun }),
});
