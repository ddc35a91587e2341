import { describe, expect, it } from "vitest";
import { loadSchema } from "../../load-schema.ts";
import { isListType, type TypeRef } from "../../schema/schema.ts";
import { DISABLED_FIELDS } from "../../types/disabled-fields.ts";
import { FIELD_SUPPORT, SUPPORT_ROOTS } from "./field-support.ts";
import { unappliedWarnings } from "./unapplied-warnings.ts";

const schema = loadSchema();
const PREFIX = "io.k8s.api.";
/** Fields that hold no settings. */
const NOT_SETTINGS = ["apiVersion", "kind", "metadata", "status"];

const wordsOf = (text: string | undefined): string[] => text?.split(" ") ?? [];
const elementOf = (type: TypeRef): string =>
  typeof type === "string" ? type : elementOf(isListType(type) ? type[0] : type["*"]);

describe("FIELD_SUPPORT", () => {
  it("lists each field of pods, services, storage and routes as applied or reported, and no other", () => {
    const reached = new Set(SUPPORT_ROOTS);
    const faults: string[] = [];
    for (const name of reached) {
      const { fields = {}, gvk } = schema.typeOf(PREFIX + name) ?? {};
      const { applied, reported = [] } = FIELD_SUPPORT[name] ?? {};
      const listed = [applied, ...reported.map((row) => row.fields)].flatMap(wordsOf);
      const exempt = [
        ...(gvk ? NOT_SETTINGS : ["metadata"]),
        ...(DISABLED_FIELDS.get(PREFIX + name) ?? []),
      ];
      for (const field of listed)
        if (!(field in fields)) faults.push(`${name}.${field} does not exist`);
      for (const [field, { type }] of Object.entries(fields)) {
        if (!listed.includes(field) && !exempt.includes(field))
          faults.push(`${name}.${field}: apply or report it, and add it to field-support.ts`);
        // The report about a field covers everything inside it.
        if (wordsOf(applied).includes(field) && elementOf(type).startsWith(PREFIX))
          reached.add(elementOf(type).slice(PREFIX.length));
      }
    }
    expect(faults).toEqual([]);
    expect(Object.keys(FIELD_SUPPORT).toSorted()).toEqual([...reached].toSorted());
  });
});

describe("unappliedWarnings()", () => {
  const pathsOf = (type: string, object: object, before?: object): readonly string[] =>
    unappliedWarnings({ schema, typeName: PREFIX + type }, object, before).map(
      (warning) => warning.split(": not applied by Sagong: ")[0] ?? "",
    );
  const annotated = (key: string, spec: object = {}): object => ({
    metadata: { annotations: { [key]: "1" } },
    spec,
  });
  const withMedium = (medium: string): object => ({
    spec: { template: { spec: { volumes: [{ name: "a", emptyDir: { medium } }] } } },
  });
  const BALANCER = { type: "LoadBalancer" };
  const INTERNAL = "service.beta.kubernetes.io/aws-load-balancer-internal";
  const CLOUD = "service.beta.kubernetes.io/aws-load-balancer-name";
  const LOCAL = { provisioner: "sagong.dev/local" };
  const options = { mountOptions: ["noatime"] };

  it.each<readonly [type: string, paths: readonly string[], object: object]>([
    [
      "apps.v1.Deployment",
      ["spec.template.spec.volumes[0].emptyDir.medium"],
      withMedium("HugePages"),
    ],
    ["core.v1.Pod", ["spec.workloadRef"], { spec: { workloadRef: { name: "a" } } }],
    [
      "batch.v1.Job",
      ["spec.template.metadata.annotations[kubernetes.io/egress-bandwidth]"],
      { spec: { template: annotated("kubernetes.io/egress-bandwidth") } },
    ],
    ["core.v1.Service", [`metadata.annotations[${CLOUD}]`], annotated(CLOUD, BALANCER)],
    [
      "apps.v1.StatefulSet",
      ["spec.volumeClaimTemplates[0].spec.volumeAttributesClassName"],
      { spec: { volumeClaimTemplates: [{ spec: { volumeAttributesClassName: "fast" } }] } },
    ],
    [
      "core.v1.PersistentVolume",
      ["spec.mountOptions"],
      { spec: { ...options, local: { path: "/a" } } },
    ],
    [
      "storage.v1.StorageClass",
      ["mountOptions", "parameters"],
      { ...LOCAL, ...options, parameters: { a: "1" } },
    ],
    ["storage.v1.StorageClass", ["provisioner"], { provisioner: "kubernetes.io/aws-ebs" }],
    [
      "storage.v1.CSIDriver",
      ["spec.tokenRequests"],
      { spec: { tokenRequests: [{ audience: "a" }] } },
    ],
    [
      "networking.v1.Ingress",
      ["spec.defaultBackend.resource"],
      { spec: { defaultBackend: { resource: {} } } },
    ],
    [
      "networking.v1.IngressClass",
      ["spec.parameters"],
      { spec: { controller: "sagong.dev/ingress", parameters: {} } },
    ],
  ])("names in a %s the paths %j", (type, paths, object) => {
    expect(pathsOf(type, object)).toEqual(paths);
  });

  it.each<readonly [type: string, object: object]>([
    ["apps.v1.Deployment", withMedium("Memory")],
    ["core.v1.Service", annotated(INTERNAL, BALANCER)],
    ["core.v1.Service", annotated(CLOUD, { type: "ClusterIP" })],
    ["core.v1.Service", annotated(CLOUD, { ...BALANCER, loadBalancerClass: "example.com/a" })],
    [
      "core.v1.Service",
      annotated("service.beta.kubernetes.io/load-balancer-source-ranges", BALANCER),
    ],
    ["core.v1.PersistentVolume", { spec: { ...options, local: { path: "/dev/sdb" } } }],
    ["core.v1.PersistentVolume", { spec: { mountOptions: ["ro"], local: { path: "/a" } } }],
    ["storage.v1.StorageClass", { provisioner: "disks.example.com", ...options }],
    ["storage.v1.StorageClass", { provisioner: "kubernetes.io/no-provisioner" }],
    ["storage.v1.CSIDriver", { spec: { storageCapacity: false } }],
    ["networking.v1.IngressClass", { spec: { controller: "example.com/other", parameters: {} } }],
  ])("says nothing about the %s %j", (type, object) => {
    expect(pathsOf(type, object)).toEqual([]);
  });

  it("warns about an update only if it adds the field", () => {
    const now = withMedium("HugePages");
    expect(pathsOf("apps.v1.Deployment", now, withMedium("HugePages"))).toEqual([]);
    expect(pathsOf("apps.v1.Deployment", now, withMedium("Memory"))).toHaveLength(1);
  });
});
