/**
 * Test helpers that build the objects of a simulated cluster and list the sentences of an answer.
 */
import { type KubeObject, NODES, PODS, type Resource } from "@sagong/api";
import type { Pod, PodStatus } from "@sagong/api/gen/core-v1";
import { nodeOf, podOf } from "@sagong/scheduler/testing";
import type { Answer } from "../answer.ts";

interface ObjectFields {
  readonly metadata?: object | undefined;
  readonly spec?: object | undefined;
  readonly status?: object | undefined;
}

export function object(
  resource: Resource,
  name: string,
  { metadata, ...parts }: ObjectFields = {},
): KubeObject {
  const { group, version, kind } = resource;
  const apiVersion = group === "" ? version : `${group}/${version}`;
  const place = resource.namespaced ? { namespace: "default" } : {};
  return {
    apiVersion,
    kind,
    metadata: { name, uid: `uid-of-${name}`, ...place, ...metadata },
    ...parts,
  } as KubeObject;
}

export const ownerMetadata = (owner: string): Pick<KubeObject["metadata"], "ownerReferences"> => ({
  ownerReferences: [
    { apiVersion: "v1", kind: "X", name: owner, uid: `uid-of-${owner}`, controller: true },
  ],
});
export const NODE: KubeObject = object(NODES, "a", {
  ...nodeOf("a"),
  status: {
    allocatable: { cpu: "4", memory: "8Gi", pods: "110" },
    conditions: [{ type: "Ready", status: "True" }],
  },
});
export const CRASHING: PodStatus = {
  phase: "Running",
  containerStatuses: [
    {
      name: "main",
      image: "web",
      imageID: "",
      ready: false,
      restartCount: 2,
      state: { waiting: { reason: "CrashLoopBackOff" } },
      lastState: { terminated: { exitCode: 1 } },
    },
  ],
};

export function pod(name: string, owner: string, status: object = CRASHING): KubeObject {
  const one: Pod = podOf(name, { labels: { app: "web" }, spec: { nodeName: "a" } });
  return object(PODS, name, {
    ...one,
    metadata: { ...one.metadata, ...ownerMetadata(owner) },
    status,
  });
}

export const READY: PodStatus = {
  phase: "Running",
  conditions: [{ type: "Ready", status: "True" }],
};

/** The sentences of an answer and all its causes. */
export function sentencesOf({ about, alike = [], text, causes = [] }: Answer): readonly string[] {
  const more = alike.length > 0 ? ` +${alike.length}` : "";
  return [`${about}${more} ${text}`, ...causes.flatMap(sentencesOf)];
}
