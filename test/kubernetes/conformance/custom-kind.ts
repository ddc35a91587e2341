import type { Api } from "./api.ts";

export interface CustomKind {
  readonly group: string;
  readonly plural: string;
  readonly kind: string;
  /** Path of the objects of a namespace. */
  path(namespace: string): string;
}

/** Accepts every object. */
const OPEN = { type: "object", "x-kubernetes-preserve-unknown-fields": true };

let count = 0;

/** Defines a kind in a new group, and waits until it is served. */
export async function defineKind(
  api: Api,
  { schema = OPEN, spec = {} }: { readonly schema?: object; readonly spec?: object } = {},
): Promise<CustomKind> {
  const group = `group-${++count}.example.com`;
  const [kind, plural] = ["Widget", "widgets"];
  const definitions = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
  await api.create(definitions, {
    metadata: { name: `${plural}.${group}` },
    spec: {
      group,
      names: { kind, plural },
      scope: "Namespaced",
      versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: schema } }],
      ...spec,
    },
  });
  const path = (namespace: string): string => `/apis/${group}/v1/namespaces/${namespace}/${plural}`;
  await api.waitUntil(path("default"), () => true);
  return { group, plural, kind, path };
}
