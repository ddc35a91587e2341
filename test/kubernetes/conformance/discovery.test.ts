import { describe, expect, it } from "vitest";
import { findTool } from "../../support/tools.ts";
import { retryUntil } from "../../support/until.ts";
import { type AnyObject, WAIT_MS } from "./api.ts";
import { defineKind } from "./custom-kind.ts";
import { testCluster } from "./test-cluster.ts";

interface DiscoveredGroup {
  readonly metadata: { readonly name?: string };
  readonly versions: readonly {
    readonly version: string;
    readonly resources: readonly { readonly resource: string }[];
  }[];
}

/** One resource of each group that every cluster serves. */
const BUILT_IN = [
  "v1/namespaces",
  "admissionregistration.k8s.io/v1/validatingwebhookconfigurations",
  "apiextensions.k8s.io/v1/customresourcedefinitions",
  "apiregistration.k8s.io/v1/apiservices",
  "apps/v1/deployments",
  "authentication.k8s.io/v1/tokenreviews",
  "authorization.k8s.io/v1/selfsubjectaccessreviews",
  "autoscaling/v1/horizontalpodautoscalers",
  "autoscaling/v2/horizontalpodautoscalers",
  "batch/v1/jobs",
  "certificates.k8s.io/v1/certificatesigningrequests",
  "coordination.k8s.io/v1/leases",
  "discovery.k8s.io/v1/endpointslices",
  "events.k8s.io/v1/events",
  "networking.k8s.io/v1/ingresses",
  "node.k8s.io/v1/runtimeclasses",
  "policy/v1/poddisruptionbudgets",
  "scheduling.k8s.io/v1/priorityclasses",
  "storage.k8s.io/v1/csinodes",
];

describe.concurrent("discovery", () => {
  const cluster = testCluster();

  /** Everything that aggregated discovery names, as `apps/v1/deployments`. */
  async function listDiscovered(): Promise<readonly string[]> {
    const accept = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";
    const answers = await Promise.all(
      ["/api", "/apis"].map((path) => cluster.api.ask(path, { headers: { accept } })),
    );
    const groups = answers.flatMap(({ text }) => {
      const list = JSON.parse(text) as { kind: string; items: readonly DiscoveredGroup[] };
      expect(list.kind).toBe("APIGroupDiscoveryList");
      return list.items;
    });
    return groups.flatMap(({ metadata, versions }) =>
      versions.flatMap(({ version, resources }) =>
        resources.map(({ resource }) =>
          [...(metadata.name ? [metadata.name] : []), version, resource].join("/"),
        ),
      ),
    );
  }

  // Kubernetes: AggregatedDiscovery should support raw aggregated discovery endpoint Accept headers
  it("aggregated discovery lists the built-in resources", async () => {
    expect(await listDiscovered()).toEqual(expect.arrayContaining(BUILT_IN));
  });

  // Kubernetes: AggregatedDiscovery should support raw aggregated discovery request for CRDs
  it("aggregated discovery lists custom resources once they are defined", async () => {
    const { group, plural } = await defineKind(cluster.api);
    await retryUntil("the custom resource is discovered", WAIT_MS, async () => {
      expect(await listDiscovered()).toContain(`${group}/v1/${plural}`);
    });
  });

  // Kubernetes: AggregatedDiscovery should support aggregated discovery interface
  it.skipIf(!findTool("kubectl"))("kubectl finds the built-in resources", async () => {
    const found = (await cluster.kubectl("api-resources", "--no-headers")).split("\n");
    const named = found.map((line) => {
      const [, plural, version] = /^(\S+) .*?(\S*v\d\w*) +(?:true|false) /.exec(line) ?? [];
      return `${version}/${plural}`;
    });
    // kubectl shows only the preferred version of a group.
    const preferred = BUILT_IN.filter((one) => !one.startsWith("autoscaling/v1/"));
    expect(named).toEqual(expect.arrayContaining(preferred));
  });

  // Kubernetes: AggregatedDiscovery should support aggregated discovery interface for CRDs
  it.skipIf(!findTool("kubectl"))("kubectl finds custom resources", async () => {
    const { group, plural } = await defineKind(cluster.api);
    await retryUntil("kubectl finds the custom resource", WAIT_MS, async () => {
      const found = await cluster.kubectl("api-resources", `--api-group=${group}`, "-o=name");
      expect(found).toBe(`${plural}.${group}\n`);
    });
  });

  // Kubernetes: Discovery should locate the groupVersion and a resource within each APIGroup
  it("every version of every group lists its resources", async () => {
    interface Group {
      readonly name: string;
      readonly versions: readonly { readonly groupVersion: string }[];
      readonly preferredVersion: { readonly groupVersion: string };
    }
    const { groups } = await cluster.api.get<{ readonly groups: readonly Group[] }>("/apis");
    expect(groups.length).toBeGreaterThan(15);
    for (const group of groups) {
      expect(await cluster.api.get(`/apis/${group.name}`)).toMatchObject({
        kind: "APIGroup",
        ...group,
      });
      expect(group.versions).toContainEqual(group.preferredVersion);
      for (const { groupVersion } of group.versions) {
        expect(await cluster.api.get(`/apis/${groupVersion}`)).toMatchObject({
          kind: "APIResourceList",
          groupVersion,
          resources: expect.arrayContaining([
            expect.objectContaining({ kind: expect.any(String) }),
          ]),
        });
      }
    }
  });

  const NAMES = Array.from({ length: 25 }, (_, i) => `part-${String(i).padStart(2, "0")}`);

  interface Part {
    readonly metadata: { readonly continue?: string; readonly remainingItemCount?: number };
    readonly items: readonly AnyObject[];
  }

  async function createPagedTemplates(): Promise<string> {
    const { path } = await cluster.api.namespace();
    const templates = `${path}/podtemplates`;
    const template = { spec: { containers: [{ name: "main", image: "none" }] } };
    await Promise.all(
      NAMES.map((name) => cluster.api.create(templates, { metadata: { name }, template })),
    );
    return `${templates}?limit=10`;
  }

  const names = ({ items }: Part): readonly string[] =>
    items.map(({ metadata }) => metadata.name ?? "");

  // Kubernetes: Servers with support for API chunking should return chunks of results for list calls
  it("a list is returned in pages that share one resourceVersion", async () => {
    const path = await createPagedTemplates();
    const first = await cluster.api.get<Part & AnyObject>(path);
    expect(first.metadata).toMatchObject({ continue: expect.any(String), remainingItemCount: 15 });
    const second = await cluster.api.get<Part & AnyObject>(
      `${path}&continue=${first.metadata.continue}`,
    );
    expect(second.metadata.resourceVersion).toBe(first.metadata.resourceVersion);
    const third = await cluster.api.get<Part>(`${path}&continue=${second.metadata.continue}`);
    expect(third.metadata).not.toHaveProperty("continue");
    expect([first, second, third].flatMap(names)).toEqual(NAMES);
  });

  // Kubernetes: Servers with support for API chunking should support continue listing from the last key if the original version has been compacted away, though the list is inconsistent [Slow]
  it("a paged list can continue after its last key even if its resourceVersion was compacted", async () => {
    const path = await createPagedTemplates();
    const first = await cluster.api.get<Part>(path);
    const revision = await cluster.store.put("later", "x");
    await cluster.store.compact(revision);
    const next = `${path}&continue=${first.metadata.continue}`;
    const expired = await retryUntil("the token is expired", WAIT_MS, async () => {
      const { code, text } = await cluster.api.ask(next);
      expect(code).toBe(410);
      return JSON.parse(text) as Part & { readonly reason: string };
    });
    expect(expired.reason).toBe("Expired");
    const rest = await cluster.api.get<Part>(`${path}&continue=${expired.metadata.continue}`);
    expect(names(rest)).toEqual(NAMES.slice(10, 20));
  });
});
