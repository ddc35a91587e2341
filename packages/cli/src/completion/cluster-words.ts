/** Completes the words that only a cluster or a kubeconfig knows: kinds, names, containers and contexts. */
import { existsSync } from "node:fs";
import { qualifiedResource } from "@sagong/api";
import type { PodSpec } from "@sagong/api/gen/core-v1";
import { isRecord } from "@sagong/base";
import type { Io } from "@sagong/base/terminal";
import { readTextFile } from "@sagong/base/text-file";
import { parseKubernetesYaml } from "@sagong/base/yaml";
import { keyIn, type ServerResource } from "@sagong/client/objects";
import { findKubeconfig, kubeconfigPaths, RestConnection } from "@sagong/client/rest";
import { openSession, type Session } from "@sagong/client/session";
import { parsePodTarget } from "../session/resource-arguments.ts";
import type { Candidate } from "./definitions.ts";
import type { Place } from "./read-place.ts";

/** The shell is blocked for this time if the server does not answer. */
const TIMEOUT_MS = 2_000;
const NAMES_MAX = 5_000;
const ROLLED_OUT = ["deployments.apps", "daemonsets.apps", "statefulsets.apps"];
const WITH_PODS = [...ROLLED_OUT, "pods", "replicasets.apps", "jobs.batch", "services"];

export async function offerFlagValues(
  flag: "--namespace" | "--context" | "--container" | "--node",
  place: Place,
  io: Io,
): Promise<readonly Candidate[]> {
  if (flag === "--context") return candidatesOf(readContexts(place, io));
  return withSession(place, io, (session) =>
    flag === "--container"
      ? listContainers(session, place.operands)
      : listNames(session, flag === "--node" ? "nodes" : "namespaces"),
  );
}

/** Follows the forms that the command's usage names: `TYPE NAME`, `TYPE/NAME` and `POD`. */
export async function offerObjects(
  place: Place,
  current: string,
  io: Io,
): Promise<readonly Candidate[]> {
  const { definition, operands } = place;
  const { usage, path } = definition;
  const [first] = operands;
  if (path[0] === "top" && first === undefined) return candidatesOf(["nodes", "pods"]);
  const takesPod = /\bPOD\b/.test(usage);
  const takesType = /\bTYPE[ [,]/.test(usage) || path[0] === "top";
  if (first !== undefined && (takesPod || path[0] === "explain")) return [];
  return withSession(place, io, async (session) => {
    const [type = "", name] = current.split("/");
    if (name !== undefined) return (await listNames(session, type)).map((one) => `${type}/${one}`);
    if (takesType && first !== undefined && !first.includes("/"))
      return (await listNames(session, first)).filter((one) => !operands.includes(one, 1));
    const types = typeNames(session, place);
    if (takesType && first === undefined) {
      const earlier = current.slice(0, current.lastIndexOf(",") + 1);
      return types.map((one) => earlier + one);
    }
    const pods = takesPod ? await listNames(session, "pods") : [];
    return pods.some((one) => one.startsWith(current)) ? pods : types.map((one) => `${one}/`);
  });
}

async function withSession(
  place: Place,
  io: Io,
  read: (session: Session) => Promise<readonly string[]>,
): Promise<readonly Candidate[]> {
  const context = place.flags.get("--context")?.at(-1);
  const config = findKubeconfig({ kubeconfig: typedKubeconfig(place, io), context, env: io.env });
  if (config.sshServers) return []; // ssh may ask questions, which a completion cannot show.
  using connection = new RestConnection(config, { isQuiet: true });
  const signal = AbortSignal.any([io.signal, AbortSignal.timeout(TIMEOUT_MS)]);
  const namespace = place.flags.get("--namespace")?.at(-1);
  return candidatesOf(await read(await openSession(connection, config, { io, signal, namespace })));
}

/** The types that the command can work on. A type gets its group only if its name is taken. */
function typeNames(
  { resources }: Session,
  { definition: { path, usage } }: Place,
): readonly string[] {
  const fits = (resource: ServerResource): boolean => {
    if (path[0] === "scale") return resource.subresources.includes("scale");
    if (path[0] === "rollout") return ROLLED_OUT.includes(qualifiedResource(resource));
    return !/\bPOD\b/.test(usage) || WITH_PODS.includes(qualifiedResource(resource));
  };
  return resources
    .listableResources()
    .filter(fits)
    .map((one) =>
      resources.find(one.resource).group === one.group ? one.resource : qualifiedResource(one),
    );
}

/** Reads tables, which are small and contain no values of secrets. */
async function listNames(session: Session, type: string): Promise<readonly string[]> {
  const resource = session.resources.find(type);
  const namespace = resource.namespaced ? session.namespace : undefined;
  const names: string[] = [];
  for await (const { rows } of session.calls.tables(resource, { namespace })) {
    names.push(...rows.flatMap(({ object }) => object?.metadata.name ?? []));
    if (names.length >= NAMES_MAX) break;
  }
  return names;
}

async function listContainers(
  session: Session,
  operands: readonly string[],
): Promise<readonly string[]> {
  const target = parsePodTarget(operands, session.resources, "logs");
  const object = await session.calls.get(target.resource, keyIn(session.namespace, target));
  // A pod has its containers in its spec, and a workload in its template.
  const { spec } = object as {
    readonly spec?: PodSpec & { readonly template?: { readonly spec?: PodSpec } };
  };
  const { containers = [], initContainers = [] } = spec?.template?.spec ?? spec ?? {};
  return [...containers, ...initContainers].map(({ name }) => name);
}

function readContexts(place: Place, io: Io): readonly string[] {
  return kubeconfigPaths({ kubeconfig: typedKubeconfig(place, io), env: io.env })
    .filter((path) => existsSync(path))
    .flatMap((path) => {
      const file: unknown = parseKubernetesYaml(readTextFile(path));
      const contexts = isRecord(file) && Array.isArray(file["contexts"]) ? file["contexts"] : [];
      return contexts.filter(isRecord).map(({ name }) => String(name));
    });
}

/** The shell has not expanded the typed words. */
function typedKubeconfig({ flags }: Place, { env }: Io): string | undefined {
  return flags
    .get("--kubeconfig")
    ?.at(-1)
    ?.replace(/^~(?=\/)/, () => env["HOME"] ?? "~");
}

function candidatesOf(values: readonly string[]): readonly Candidate[] {
  return values.map((value) => ({ value }));
}
