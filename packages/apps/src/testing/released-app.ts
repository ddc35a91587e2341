/** Small objects for tests of releases. */
import { WAIT_FOR } from "@sagong/addons/annotations";
import type { KubeObject } from "@sagong/api";
import type { PodTemplateSpec } from "@sagong/api/gen/core-v1";

export interface TestWorkload {
  readonly image: string;
  readonly waitsFor?: string;
  /** Name of a Secret with variables. */
  readonly secret?: string;
  readonly args?: readonly string[];
  readonly annotations?: Readonly<Record<string, string>>;
}

export function testWorkload(
  kind: "Deployment" | "StatefulSet" | "Job",
  name: string,
  { image, waitsFor, secret, args, annotations }: TestWorkload,
): KubeObject {
  const labels = { app: name };
  const envFrom = secret === undefined ? {} : { envFrom: [{ secretRef: { name: secret } }] };
  const template: PodTemplateSpec = {
    metadata: {
      labels,
      ...(waitsFor === undefined ? {} : { annotations: { [WAIT_FOR]: waitsFor } }),
    },
    spec: {
      restartPolicy: kind === "Job" ? "Never" : "Always",
      containers: [{ name, image, ...envFrom, ...(args && { args }) }],
    },
  };
  const metadata = { name, ...(annotations && { annotations }) };
  const object =
    kind === "Job"
      ? { apiVersion: "batch/v1", kind, metadata, spec: { backoffLimit: 0, template } }
      : {
          apiVersion: "apps/v1",
          kind,
          metadata,
          spec: { selector: { matchLabels: labels }, template },
        };
  return object;
}

export function testObject(kind: string, name: string, fields: object): KubeObject {
  return { apiVersion: "v1", kind, metadata: { name }, ...fields };
}
