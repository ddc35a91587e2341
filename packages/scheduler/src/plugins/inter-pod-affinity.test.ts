import type { Affinity, Pod, PodAffinityTerm } from "@sagong/api/gen/core-v1";
import { describe, expect, it } from "vitest";
import type { CandidateNode } from "../framework/plugin.ts";
import {
  clusterOf,
  nodeInfoOf,
  nodeOf,
  podInfo,
  podOf,
  refusalBy,
  scoresBy,
} from "../testing/cluster-objects.ts";
import { interPodAffinity } from "./inter-pod-affinity.ts";

const NO_FRIENDS = "node(s) didn't match pod affinity rules";
const FOES = "node(s) didn't match pod anti-affinity rules";
const UNWANTED = "node(s) didn't satisfy existing pods anti-affinity rules";

const term = (app: string, more: Partial<PodAffinityTerm> = {}): PodAffinityTerm => ({
  topologyKey: "zone",
  labelSelector: { matchLabels: { app } },
  ...more,
});
const podAffinityWith = (...terms: PodAffinityTerm[]): Affinity => ({
  podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms },
});
const apart = (...terms: PodAffinityTerm[]): Affinity => ({
  podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms },
});
const rather = (
  kind: "podAffinity" | "podAntiAffinity",
  weight: number,
  podAffinityTerm: PodAffinityTerm,
): Affinity => ({
  [kind]: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight, podAffinityTerm }] },
});

let made = 0;
const pod = (app: string, affinity?: Affinity, namespace = "default"): Pod => {
  const one = podOf(`${app}-${made++}`, { labels: { app }, spec: affinity ? { affinity } : {} });
  return { ...one, metadata: { ...one.metadata, namespace } };
};
const node = (name: string, zone: string | undefined, ...pods: Pod[]): CandidateNode =>
  nodeInfoOf(nodeOf(name, { labels: zone === undefined ? {} : { zone } }), pods);

/** The refusal reasons by node. Undefined if the pod fits. */
function reasons(
  of: Pod,
  nodes: readonly CandidateNode[],
  cluster = clusterOf(nodes),
): (string | undefined)[] {
  return nodes.map((one) => refusalBy(interPodAffinity, of, one, cluster)?.reasons[0]);
}

describe("InterPodAffinity filter()", () => {
  it("places a pod only in a domain with pods that match its affinity", () => {
    const nodes = [
      node("a", "1", pod("db")),
      node("b", "1"),
      node("c", "2", pod("web")),
      node("d", undefined, pod("db")),
    ];
    expect(reasons(pod("web", podAffinityWith(term("db"))), nodes)).toEqual([
      undefined,
      undefined,
      NO_FRIENDS,
      NO_FRIENDS,
    ]);
  });

  it("requires a single pod to match all affinity terms", () => {
    const both = podAffinityWith(term("db"), term("cache"));
    const nodes = [node("a", "1", pod("db"), pod("cache"))];
    expect(reasons(pod("web", both), nodes)).toEqual([NO_FRIENDS]);
  });

  it("lets the first pod of a group with self-affinity run on any node that has the topology key", () => {
    const nodes = [node("a", "1", pod("other")), node("b", undefined)];
    expect(reasons(pod("web", podAffinityWith(term("web"))), nodes)).toEqual([
      undefined,
      NO_FRIENDS,
    ]);
    expect(reasons(pod("web", podAffinityWith(term("db"))), nodes)).toEqual([
      NO_FRIENDS,
      NO_FRIENDS,
    ]);
  });

  it("keeps a pod out of domains with pods that match its anti-affinity", () => {
    const nodes = [
      node("a", "1", pod("web")),
      node("b", "1"),
      node("c", "2"),
      node("d", undefined),
    ];
    expect(reasons(pod("web", apart(term("web"))), nodes)).toEqual([
      FOES,
      FOES,
      undefined,
      undefined,
    ]);
  });

  it("keeps a pod without affinity rules away from pods whose anti-affinity matches it", () => {
    const nodes = [
      node("a", "1", pod("quiet", apart(term("loud")))),
      node("b", "1"),
      node("c", "2"),
    ];
    expect(reasons(pod("loud"), nodes)).toEqual([UNWANTED, UNWANTED, undefined]);
    expect(reasons(pod("soft"), nodes)).toEqual([undefined, undefined, undefined]);
  });

  it("matches in the pod's own namespace, in named namespaces or by namespace selector", () => {
    const nodes = [
      node("a", "1", pod("db", undefined, "team-a")),
      node("b", "2", pod("db", undefined, "team-b")),
    ];
    const cluster = clusterOf(nodes);
    cluster.setNamespace("team-a", { team: "a" });
    cluster.setNamespace("team-b", { team: "b" });
    const where = (more: Partial<PodAffinityTerm>) =>
      reasons(pod("web", apart(term("db", more))), nodes, cluster).map((one) => one === FOES);
    expect(where({})).toEqual([false, false]);
    expect(where({ namespaces: ["team-b"] })).toEqual([false, true]);
    expect(where({ namespaceSelector: { matchLabels: { team: "a" } } })).toEqual([true, false]);
    expect(where({ namespaceSelector: {} })).toEqual([true, true]);
    const either = { namespaces: ["team-b"], namespaceSelector: { matchLabels: { team: "a" } } };
    expect(where(either)).toEqual([true, true]);
  });

  it("reports whether evicting pods would make room", () => {
    const [web, quiet] = [pod("web"), pod("quiet", apart(term("web")))];
    const a = node("a", "1", web, quiet);
    const incoming = pod("web", apart(term("web")));
    const cluster = clusterOf([a]);
    const [info] = [...nodeInfoOf(nodeOf("x"), [incoming]).pods()];
    const filter = info && interPodAffinity.filter(info, cluster);
    const gone = (...pods: Pod[]) => filter?.(a, { come: [], gone: pods.map(podInfo) })?.reasons;
    expect(gone()).toEqual([FOES]);
    expect(gone(web)).toEqual([UNWANTED]);
    expect(gone(web, quiet)).toBeUndefined();
  });

  it("considers pods that are nominated to the node", () => {
    const a = node("a", "1");
    const others = [node("b", "1", pod("recluse", apart(term("recluse"))))];
    const cluster = clusterOf([a, ...others]);
    const with_ = (incoming: Pod, ...come: Pod[]) =>
      interPodAffinity.filter(podInfo(incoming), cluster)?.(a, {
        come: come.map(podInfo),
        gone: [],
      })?.reasons;
    expect(with_(pod("web", apart(term("db"))), pod("db"))).toEqual([FOES]);
    expect(with_(pod("web", apart(term("db"))), pod("web"))).toBeUndefined();
    expect(with_(pod("web", apart(term("db"))), pod("x", apart(term("web"))))).toEqual([UNWANTED]);
    expect(with_(pod("web", podAffinityWith(term("db"))), pod("db"))).toBeUndefined();
  });
});

describe("InterPodAffinity score()", () => {
  it("prefers domains with more matching pods, by weight", () => {
    const nodes = [
      node("a", "1", pod("db"), pod("db")),
      node("b", "2", pod("db")),
      node("c", "3"),
      node("d", undefined, pod("db")),
    ];
    const wanting = pod("web", rather("podAffinity", 10, term("db")));
    expect(scoresBy(interPodAffinity, wanting, nodes)).toEqual({ a: 100, b: 50, c: 0, d: 0 });
    const avoiding = pod("web", rather("podAntiAffinity", 10, term("db")));
    expect(scoresBy(interPodAffinity, avoiding, nodes)).toEqual({ a: 0, b: 50, c: 100, d: 100 });
  });

  it("considers existing pods' preferred terms, and gives their required terms a low weight", () => {
    const nodes = [
      node("a", "1", pod("fan", rather("podAffinity", 4, term("star")))),
      node("b", "2", pod("fan", podAffinityWith(term("star")))),
      node("c", "3", pod("recluse", rather("podAntiAffinity", 1, term("star")))),
      node("d", "4"),
    ];
    expect(scoresBy(interPodAffinity, pod("star"), nodes)).toEqual({ a: 100, b: 40, c: 0, d: 20 });
  });

  it("is skipped if no pod has preferences", () => {
    expect(scoresBy(interPodAffinity, pod("web"), [node("a", "1", pod("web"))])).toBeUndefined();
  });
});
