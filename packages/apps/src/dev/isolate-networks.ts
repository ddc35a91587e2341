/**
 * Isolates a Compose project from the others in its cluster, as Docker does. Their containers reach
 * only its published ports, and its services in networks that they share.
 */
import { NAMES, parseNames } from "@sagong/addons/annotations";
import { type KubeObject, NODES } from "@sagong/api";
import { REAL_NODES } from "@sagong/api/extensions";
import { crc32c, encodeUtf8 } from "@sagong/base";
import type { Manifest } from "@sagong/client/objects";
import type { Session } from "@sagong/client/session";
import { isolateProject, podRangesOf, policyOf, toManifest } from "../project/isolate-project.ts";
import type { DevProject } from "../project/load-project.ts";
import { templateOf, type WorkloadObject } from "../project/pod-template.ts";

/** Marks the pods of a Compose project. With a checksum after a dot, it marks one network's pods. */
const NETWORK_LABEL = "sagong.dev/network";

/** Returns the project's manifests with their labels and policies. */
export async function isolateNetworks(
  project: DevProject,
  { calls }: Session,
): Promise<readonly Manifest[]> {
  const [first] = project.manifests;
  if (!first || !project.workloads.some(({ network }) => network)) return project.manifests;
  const manifests = project.manifests.map((one) => ({ ...one, object: withLabels(one.object) }));
  const podRanges = podRangesOf((await calls.list(NODES, { labelSelector: REAL_NODES })).items);
  // Without pod networks, images run only after the user has accepted that with --network=host.
  if (!podRanges || project.isIsolated === false) return manifests;
  const workloads = project.workloads.map((one) => ({
    ...one,
    ports: one.ports.map((port) => (port.isPublic ? { ...port, hostPort: port.number } : port)),
  }));
  // The first project shares its namespace with the user's own pods.
  const place = { live: undefined, podRanges, podLabels: { [NETWORK_LABEL]: "" } };
  const isolated = isolateProject({ ...project, manifests, workloads }, place).manifests;
  const shared = [...new Set(manifests.flatMap(({ object }) => networksOf(object)))].map((name) => {
    const podSelector = { matchLabels: { [labelOf(name)]: "" } };
    const ingress = [{ from: [{ namespaceSelector: {}, podSelector }] }];
    return toManifest(
      policyOf(`sagong.network.${checksumOf(name)}`, { podSelector, ingress }),
      first,
    );
  });
  return [...shared, ...isolated];
}

function withLabels(object: WorkloadObject): WorkloadObject {
  const template = templateOf(object);
  if (!template) return object;
  const added = [NETWORK_LABEL, ...networksOf(object).map(labelOf)].map((key) => [key, ""]);
  const labels = { ...template.metadata?.labels, ...Object.fromEntries(added) };
  const metadata = { ...template.metadata, labels };
  return { ...object, spec: { ...object.spec, template: { ...template, metadata } } };
}

function networksOf(object: KubeObject): readonly string[] {
  return [...parseNames(templateOf(object)?.metadata?.annotations?.[NAMES] ?? "").keys()];
}

/** Docker allows names of networks that a label's key cannot hold. */
function labelOf(network: string): string {
  return `${NETWORK_LABEL}.${checksumOf(network)}`;
}

function checksumOf(network: string): string {
  return crc32c(encodeUtf8(network)).toString(16);
}
