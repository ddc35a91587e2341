/** The simulator accepts a correct operator, and finds typical mistakes. */
import { randomUUID } from "node:crypto";
import { describe, expect, it } from "vitest";
import { controller, type ControllerOptions, type Instance, kind } from "../index.ts";
import { simulate, SimulationError } from "./simulate.ts";

const Site = kind({ group: "example.com", version: "v1", kind: "Site", spec: { title: "string" } });
type Site = Instance<typeof Site>;

const site = (title: string) => ({
  apiVersion: "example.com/v1",
  kind: "Site",
  metadata: { name: "docs" },
  spec: { title },
});
const token = {
  apiVersion: "v1",
  kind: "Secret",
  metadata: { name: "token" },
  data: { a: "YQ==" },
};
const objects = [site("one"), token];
const changes = [site("two")];

/** Entries at a provider outside of the cluster. */
const names = new Set<string>();
const check = (known: readonly { kind?: string | undefined }[]): void => {
  const sites = known.filter(({ kind: type }) => type === "Site");
  if (names.size !== sites.length) throw new Error(`${names.size} names of ${sites.length} sites`);
};

type Reconcile = ControllerOptions<Site>["reconcile"];

const web = (title: string) => {
  const labels = { site: "docs" };
  const containers = [{ name: "web", image: "web", env: [{ name: "TITLE", value: title }] }];
  const template = { metadata: { labels }, spec: { containers } };
  return { kind: "Deployment", spec: { selector: { matchLabels: labels }, template } } as const;
};

const withoutCleanup: ControllerOptions<Site> = {
  owns: ["ConfigMap", "Deployment", "Secret"],
  async reconcile(object, { own, read, condition }) {
    names.add(object.metadata.name);
    const given = await read("Secret", "token");
    if (!given) return { againAfter: "10s" };
    const known = await read("Secret", "docs");
    const password = known?.data?.["password"] ?? btoa(randomUUID());
    await own({ kind: "Secret", data: { password } });
    await own({ kind: "ConfigMap", data: { title: object.spec.title } });
    const pods = await own(web(object.spec.title));
    condition("Ready", pods.isReady);
    return {};
  },
};
const correct: ControllerOptions<Site> = {
  ...withoutCleanup,
  cleanup: async ({ metadata: { name } }) => void names.delete(name),
};

const ownTitle: Reconcile = async ({ spec: { title } }, { own }) => {
  await own({ kind: "ConfigMap", data: { title } });
};

/** Each mistake creates fresh options, as a newly started process does. */
const MISTAKES: Readonly<
  Record<string, readonly [string, () => Partial<ControllerOptions<Site>>]>
> = {
  "a random name": [
    "restarted operator changes something",
    () => ({
      reconcile: async (_site, { own }) => {
        await own({ kind: "ConfigMap", metadata: { name: `docs-${randomUUID()}` } });
      },
    }),
  ],
  "a time in an object": [
    "restarted operator changes something",
    () => ({
      reconcile: async (_site, { own, now }) => {
        await own({ kind: "ConfigMap", data: { at: String(now()) } });
      },
    }),
  ],
  "a counter that is read and written": [
    "restarted operator changes something",
    () => ({
      reconcile: async (_site, { own, read }) => {
        const known = await read("ConfigMap", "docs");
        const count = Number(known?.data?.["count"] ?? 0) + 1;
        await own({ kind: "ConfigMap", data: { count: String(count) } });
      },
    }),
  ],
  "an error that is ignored": [
    "not the same as without faults",
    () => ({
      reconcile: async (...args) => {
        await ownTitle(...args)?.catch(() => {});
      },
    }),
  ],
  "an object that nobody waits for": [
    "not the same as without faults",
    () => ({
      reconcile: async (object, tools) => {
        if (await tools.read("Secret", "token")) await ownTitle(object, tools);
      },
    }),
  ],
  "a missing cleanup": ["The check fails: 1 names of 0 sites", () => ({})],
  "a cleanup that works only once": [
    "still fails although everything works: Site default/docs: unknown name",
    () => ({
      cleanup: async ({ metadata: { name } }) => {
        if (!names.delete(name)) throw new Error("unknown name");
        if (name === "docs") throw new Error("the provider is slow");
      },
    }),
  ],
  "an early return": [
    "deletes an object and creates it again: ConfigMap default/docs",
    () => ({
      reconcile: async (object, tools) => {
        const pods = await tools.own(web(object.spec.title));
        if (pods.isReady) await ownTitle(object, tools);
      },
    }),
  ],
  "an old version that is kept in memory": [
    "not the same as without faults",
    () => {
      const known = new Map<string, Site>();
      return {
        reconcile: (object, tools) => {
          const { name } = object.metadata;
          known.set(name, known.get(name) ?? object);
          return ownTitle(known.get(name) ?? object, tools);
        },
      };
    },
  ],
  "work that is done once per process": [
    "not the same as without faults",
    () => {
      const done = new Set<string>();
      return {
        reconcile: async (object, tools) => {
          if (!done.has(object.metadata.name)) await ownTitle(object, tools);
          done.add(object.metadata.name);
          return {};
        },
      };
    },
  ],
  "a password that an error replaces": [
    "replaces a generated value: Secret default/docs: data.password",
    () => ({
      reconcile: async (_site, { own, read }) => {
        const known = await read("Secret", "docs").catch(() => undefined);
        const password = known?.data?.["password"] ?? btoa(randomUUID());
        await own({ kind: "Secret", data: { password } });
      },
    }),
  ],
};

describe("simulate()", () => {
  it("accepts a correct operator", async () => {
    await simulate(controller(Site, correct), { objects, changes, check, runs: 3 });
  });

  it("applies the versions of an object in the user's order", async () => {
    const seen: unknown[] = [];
    const make = () =>
      controller(Site, {
        owns: ["ConfigMap"],
        reads: ["Secret"],
        async reconcile(_site, { own, read }) {
          await own({ kind: "ConfigMap", data: (await read("Secret", "token", "keys"))?.data });
          return { againAfter: "20s" };
        },
      });
    const version = (a: string) => ({
      ...token,
      metadata: { ...token.metadata, namespace: "keys" },
      data: { a },
    });
    await simulate(make, {
      objects: [site("one"), version("YQ=="), version("Yg=="), version("Yw==")],
      changes: [version("ZA==")],
      runs: 4,
      check: (all) => void seen.push(...all.filter((one) => one.kind === "ConfigMap")),
    });
    expect(seen.at(-1)).toMatchObject({ data: { a: "ZA==" } });
  });

  it.each(Object.entries(MISTAKES))("finds %s", async (name, [violation, mistake]) => {
    names.clear();
    const make = () => controller(Site, { ...withoutCleanup, ...mistake() });
    const options = { objects, changes, ...(name.includes("cleanup") ? { check } : {}) };
    const error = await simulate(make, { ...options, runs: 50 }).catch((found: unknown) => found);
    expect(error).toBeInstanceOf(SimulationError);
    expect((error as SimulationError).message).toContain(violation);
  });

  it("repeats a run from its seed", async () => {
    const make = () =>
      controller(Site, { ...correct, ...MISTAKES["an error that is ignored"]?.[1]() });
    const find = (seed: number, runs: number) =>
      simulate(make, { objects, changes, seed, runs }).catch((found: SimulationError) => found);
    const found = await find(1, 50);
    const again = await find(found?.seed ?? 0, 1);
    expect(again?.message).toBe(found?.message);
  });
});
