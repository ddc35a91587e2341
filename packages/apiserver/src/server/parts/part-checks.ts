/**
 * Health checks of the server's parts. Each has the name of the check or start hook that covers the
 * same work in kube-apiserver. Several names share a condition where one part does the work of
 * several hooks. Readiness requires only the first objects and the store: a request that needs
 * another part waits for that part, or is told to retry.
 */
import { isLogDraining } from "@sagong/base/real";
import type { EtcdClient } from "@sagong/kv/client";
import type { AggregatedApis } from "../../aggregation/aggregated-apis.ts";
import type { Registry } from "../../registry/registry.ts";
import { isMemberFullAlone } from "../../storage/store-problem.ts";
import type { AccessControl } from "../access-control.ts";
import type { BootstrapObjects, BootstrapStep } from "../bootstrap-objects.ts";
import type { HealthCheck } from "../health.ts";

export interface CheckedParts {
  readonly store: Pick<EtcdClient, "status">;
  readonly registry: Pick<Registry, "catalogue" | "hasLoadedCaches">;
  readonly access: Pick<AccessControl, "hasRoles">;
  readonly apis: Pick<AggregatedApis, "hasSynced">;
  /** Returns undefined until the first objects exist. */
  readonly bootstrap: () => Pick<BootstrapObjects, "hasFinished"> | undefined;
}

export function createPartChecks(parts: CheckedParts): readonly HealthCheck[] {
  const { registry, access, apis, bootstrap } = parts;
  const finished = (step: BootstrapStep) => (): boolean => bootstrap()?.hasFinished(step) ?? false;
  const hasFirstObjects = (): boolean => bootstrap() !== undefined;
  return [
    {
      name: hook("start-system-namespaces-controller"),
      requiredFor: "readiness",
      passes: hasFirstObjects,
      problem: "the first namespaces do not exist yet",
    },
    {
      name: "etcd-readiness",
      requiredFor: "readiness",
      passes: async () => !(await isMemberFullAlone(parts.store)),
      problem: "the disk of its store member is full",
    },
    ...checksOf(["log"], isLogDraining, "the log cannot be written"),
    ...checksOf(
      ["informer-sync", hook("generic-apiserver-start-informers")],
      () => access.hasRoles,
      "the roles and their bindings are not loaded yet",
    ),
    // Admission reads namespaces, webhooks and policies from these caches.
    ...checksOf(
      ["storage-readiness", "start-apiserver-admission-initializer"].map(hook),
      () => registry.hasLoadedCaches,
      "a watch cache is still loading",
    ),
    ...checksOf(
      DEFINITION_HOOKS.map(hook),
      () => registry.catalogue.whole === undefined,
      "the custom resource definitions are not loaded yet",
    ),
    ...checksOf(
      AGGREGATION_HOOKS.map(hook),
      () => apis.hasSynced,
      "the APIServices are not loaded yet",
    ),
    ...checksOf(
      [hook("scheduling/bootstrap-system-priority-classes")],
      hasFirstObjects,
      "the system priority classes do not exist yet",
    ),
    ...checksOf(
      [hook("bootstrap-controller")],
      finished("endpoints"),
      "the service kubernetes has no endpoints yet",
    ),
    ...checksOf(
      [hook("start-cluster-authentication-info-controller")],
      finished("authentication"),
      "the config map extension-apiserver-authentication is not written yet",
    ),
    ...checksOf(
      [hook("start-service-ip-repair-controllers")],
      finished("service-ranges"),
      "the addresses and ports of services are not checked yet",
    ),
    ...checksOf([hook("rbac/bootstrap-roles")], finished("roles"), "the roles are not stored yet"),
    ...checksOf(
      [hook("kube-apiserver-autoregistration"), "autoregister-completion"],
      finished("api-services"),
      "the served groups have no APIServices yet",
    ),
  ];
}

const DEFINITION_HOOKS = [
  "start-apiextensions-informers",
  "start-apiextensions-controllers",
  "crd-informer-synced",
];
const AGGREGATION_HOOKS = [
  "start-kube-aggregator-informers",
  "apiservice-registration-controller",
  "apiservice-status-local-available-controller",
  "apiservice-status-remote-available-controller",
  "apiservice-openapi-controller",
];

function hook(name: string): string {
  return `poststarthook/${name}`;
}

function checksOf(
  names: readonly string[],
  passes: () => boolean,
  problem: string,
): readonly HealthCheck[] {
  return names.map((name) => ({ name, passes, problem }));
}
