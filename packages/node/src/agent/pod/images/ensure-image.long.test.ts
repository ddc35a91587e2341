import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Container, Secret } from "@sagong/api/gen/core-v1";
import { seededRandom } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { buildImage } from "../../../images/archive/build-image.ts";
import { ImageStore } from "../../../images/store/image-store.ts";
import {
  type AuthenticatedRegistry,
  startAuthenticatedRegistry,
} from "../../runtime/cri/testing/guarded-registry.ts";
import type { RuntimeImage } from "../../runtime/image-service.ts";
import { OciImages } from "../../runtime/oci/images/oci-images.ts";
import { ensureImage } from "./ensure-image.ts";
import { ImageAccess } from "./image-access.ts";
import { MissingImageError } from "./image-error.ts";
import { ImagePuller } from "./image-puller.ts";
import type { ImageVerification } from "./verification-policy.ts";

const PASSWORD = "a-password-of-anns";
const clock = realClock();
let registry: AuthenticatedRegistry;
let dir: string;

const startRegistry = (): Promise<AuthenticatedRegistry> =>
  startAuthenticatedRegistry(
    { within: (command) => command },
    { username: "ann", password: PASSWORD },
  );

beforeAll(async () => {
  registry = await startRegistry();
});
afterAll(() => registry.close());
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "sagong-ensure-image-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
});

interface TestPod {
  readonly namespace: string;
  /** Password in the pod's pull secret. Default: no pull secret. */
  readonly password?: string;
  readonly policy?: Container["imagePullPolicy"];
  /** Images that the pod has used before. */
  readonly granted?: Set<string>;
  readonly isApiAway?: boolean;
  /** Collects the events. The pod then also names a pull secret that does not exist. */
  readonly events?: string[];
}

interface TestNode {
  readonly images: OciImages;
  /** Starts a new pod with the registry's image. Resolves with `reason: message` of its last event. */
  start(pod: TestPod): Promise<string>;
}

/** Starts a node. A second node on the same folder simulates a restart of the agent. */
function startNode(verification?: ImageVerification, image = registry.image): TestNode {
  const images = new OciImages(
    { storeDir: join(dir, "store"), layersDir: join(dir, "layers"), layersInUse: () => new Set() },
    { clock, random: seededRandom(1) },
  );
  const puller = new ImagePuller(clock, new ImageAccess(clock, verification));
  return {
    images,
    start: async ({ namespace, password, policy = "IfNotPresent", ...pod }) => {
      const auths = { [image.split("/")[0] ?? ""]: { username: "ann", password } };
      const text = Buffer.from(JSON.stringify({ auths })).toString("base64");
      const metadata = { namespace, name: "pull", uid: `${namespace}-1` };
      const secret: Secret = { metadata, data: { ".dockerconfigjson": text } };
      const container = { name: "main", image, imagePullPolicy: policy };
      const imagePullSecrets = password === undefined ? [] : [{ name: "pull" }];
      if (pod.events) imagePullSecrets.push({ name: "missing" });
      const { events = [] } = pod;
      const findSecret = (name: string): Promise<Secret | undefined> =>
        pod.isApiAway
          ? Promise.reject(new Error("no API server"))
          : Promise.resolve(name === "pull" ? secret : undefined);
      const object = {
        metadata: { namespace, name: "pod" },
        spec: { containers: [container], imagePullSecrets },
      };
      await ensureImage(object, container, {
        images,
        puller,
        sources: { secret: findSecret },
        event: ({ reason, message }) => events.push(`${reason}: ${message}`),
        granted: pod.granted ?? new Set(),
      }).catch((error: unknown) => {
        if (!(error instanceof MissingImageError)) throw error;
      });
      return events.at(-1) ?? "";
    },
  };
}

const filesOf = (folder: string): readonly string[] =>
  existsSync(folder) ? readdirSync(folder).map((name) => join(folder, name)) : [];
const listPulledRecords = (): readonly string[] => filesOf(join(dir, "store/pulls/pulled"));
const listPullingRecords = (): readonly string[] => filesOf(join(dir, "store/pulls/pulling"));

const ann = { namespace: "a", password: PASSWORD };
const PULLED = /^Pulled: Successfully pulled image/;
const PRESENT =
  /^Pulled: Container image .* already present on machine and can be accessed by the pod$/;
const DENIED = /^Failed: Failed to pull image/;
const ABSENT = /^ErrImageNeverPull: Container image .* is not present with pull policy of Never$/;

describe("ensureImage() with an image that was pulled with a secret", () => {
  it("allows pods with the same credentials, even after a restart with the registry down", async () => {
    const own = await startRegistry();
    try {
      expect(await startNode(undefined, own.image).start(ann)).toMatch(PULLED);
    } finally {
      await own.close();
    }
    const node = startNode(undefined, own.image);
    expect(await node.start(ann)).toMatch(PRESENT);
    expect(await node.start({ ...ann, policy: "Never" })).toMatch(PRESENT);
    expect(await node.start({ ...ann, namespace: "b" })).toMatch(PRESENT);
    expect(await node.start({ ...ann, namespace: "b", password: "changed" })).toMatch(PRESENT);
    expect(await node.start({ namespace: "c", password: "changed" })).toMatch(DENIED);
  });

  it("asks the registry to authorize other pods, and denies pods with the pull policy Never", async () => {
    expect(await startNode().start(ann)).toMatch(PULLED);
    for (const node of [startNode(), startNode()]) {
      expect(await node.start({ namespace: "b" })).toMatch(DENIED);
      expect(await node.start({ namespace: "b", password: "wrong" })).toMatch(DENIED);
      expect(await node.start({ namespace: "b", policy: "Never" })).toMatch(ABSENT);
    }
    expect(
      await startNode({ policy: "NeverVerify", allowlist: [] }).start({ namespace: "b" }),
    ).toMatch(PRESENT);
  });

  it("restarts a container even if the API server cannot provide its pull secrets", async () => {
    const node = startNode();
    const pod = { ...ann, granted: new Set<string>() };
    expect(await node.start(pod)).toMatch(PULLED);
    expect(await node.start({ ...pod, isApiAway: true })).toMatch(PRESENT);
    await expect(node.start({ ...ann, isApiAway: true })).rejects.toThrow("no API server");
  });

  it("pulls once for concurrent pods, and records each pod's secret", async () => {
    const node = startNode();
    const pull = vi.spyOn(node.images, "pullImage");
    const namespaces = ["a", "b", "c"];
    const all = namespaces.map((namespace) => node.start({ ...ann, namespace }));
    for (const event of await Promise.all(all)) expect(event).toMatch(PULLED);
    expect(pull).toHaveBeenCalledOnce();
    const [path = ""] = listPulledRecords();
    const { rights } = JSON.parse(readFileSync(path, "utf8")) as {
      rights: Record<string, { namespace: string }[]>;
    };
    const known = Object.values(rights).flat();
    expect(known.map(({ namespace }) => namespace).toSorted()).toEqual(namespaces);
  });

  it("stores no password, and removes the record when the image is removed", async () => {
    const node = startNode();
    await node.start(ann);
    const [path = "", ...others] = listPulledRecords();
    expect(others).toEqual([]);
    const text = readFileSync(path, "utf8");
    for (const encoding of ["utf8", "base64", "hex"] as const) {
      expect(text).not.toContain(Buffer.from(PASSWORD).toString(encoding));
    }
    const access = new ImageAccess(clock);
    const look = async (): Promise<void> => {
      const images: readonly RuntimeImage[] = await node.images.listImages();
      access.pruneRecords(node.images, images, clock.wallMs() + 1);
    };
    await look();
    expect(listPulledRecords()).toEqual([path]);
    await node.images.removeImage(decodeURIComponent(path.replace(/^.*\//, "")));
    await look();
    expect(listPulledRecords()).toEqual([]);
  });

  it("does not treat an image as preloaded if the agent died during its pull", async () => {
    const node = startNode();
    await node.start(ann);
    // Simulate a pull whose process was killed before it wrote its record.
    rmSync(join(dir, "store/pulls/pulled"), { recursive: true });
    mkdirSync(join(dir, "store/pulls/pulling"), { recursive: true });
    const killed = { name: registry.image, process: { pid: process.pid, startTime: "before" } };
    writeFileSync(join(dir, "store/pulls/pulling/1"), JSON.stringify(killed));
    expect(await node.start({ namespace: "b" })).toMatch(DENIED);
    new ImageAccess(clock).pruneRecords(
      node.images,
      await node.images.listImages(),
      clock.wallMs(),
    );
    expect([listPullingRecords().length, listPulledRecords().length]).toEqual([0, 1]);
    expect(await node.start({ namespace: "b" })).toMatch(DENIED);
    expect(await node.start(ann)).toMatch(PULLED);
  });
});

describe("ensureImage() with an image that no pod has pulled", () => {
  it("allows all pods, unless the policy always verifies credentials", async () => {
    const name = "localhost:1/built:1";
    mkdirSync(join(dir, "root"));
    const store = await ImageStore.open(join(dir, "store"), clock);
    await buildImage(store, name, { folder: join(dir, "root"), config: { Cmd: ["/file"] } });
    const pod = { namespace: "a", policy: "Never" } as const;
    expect(await startNode(undefined, name).start(pod)).toMatch(PRESENT);
    const strict = startNode({ policy: "AlwaysVerify", allowlist: [] }, name);
    expect(await strict.start(pod)).toMatch(ABSENT);
  });
});

it("ensureImage() warns of a missing pull secret only if the pull fails", async () => {
  const [node, events] = [startNode(), [] as string[]];
  expect(await node.start({ ...ann, events })).toMatch(PULLED);
  expect(events.join()).not.toContain("FailedToRetrieveImagePullSecret");
  expect(await node.start({ namespace: "b", events })).toMatch(DENIED);
  expect(events.join()).toContain("FailedToRetrieveImagePullSecret");
});
