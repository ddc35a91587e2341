/** The manifests that install controllers in a cluster. Pure. */
import type { KubeObject } from "@sagong/api";
import type { WebhookClientConfig } from "@sagong/api/gen/admissionregistration-v1";
import type { Deployment } from "@sagong/api/gen/apps-v1";
import type { Service } from "@sagong/api/gen/core-v1";
import type { ObjectMeta } from "@sagong/api/gen/meta-v1";
import type { Controller } from "../controller/controller.ts";
import { webhookNames } from "../webhooks/run-webhooks.ts";
import {
  definitionOf,
  hasWebhooks,
  webhookConfigurations,
} from "../webhooks/webhook-configurations.ts";
import { certificateRules, controllerRules, electionRules } from "./roles.ts";

/** Options of `manifests()`. */
export interface ManifestOptions {
  /**
   * Name of the deployment, service account and roles. By default, it is derived from the first
   * kind, such as `site-operator`.
   */
  readonly name?: string | undefined;
  /** Default: the value of `name`. */
  readonly namespace?: string | undefined;
  /** The operator's container image. If omitted, only the CRDs and RBAC objects are written. */
  readonly image?: string | undefined;
  /** Command to run in the container. Default: the image's command. */
  readonly command?: readonly string[] | undefined;
  /**
   * ID of the user that runs the container. Default: the image's user, which must then be a number.
   * A kubelet accepts no name as proof that a container does not run as root.
   */
  readonly user?: number | undefined;
  /** Returns the address for a webhook path. Default: a service in front of the deployment. */
  readonly webhooks?: ((path: string) => WebhookClientConfig) | undefined;
}

/** Port for health and metrics in a pod. */
export const HEALTH_PORT = 8080;
export const WEBHOOK_PORT = 8443;

/**
 * Returns the CRDs, a service account with minimal permissions, and a deployment with two replicas.
 */
export function manifests(
  controllers: readonly Controller[],
  options: ManifestOptions = {},
): readonly KubeObject[] {
  const [first] = controllers;
  if (!first) throw new TypeError("manifests(): expected at least one controller");
  const { name = `${first.kind.kind.toLowerCase()}-operator`, image, command } = options;
  const { namespace = name, user } = options;
  const service = { name: webhookNames(controllers)[0] ?? "", namespace };
  const fromService = (path: string): WebhookClientConfig => ({ service: { ...service, path } });
  const { webhooks = image === undefined ? undefined : fromService } = options;
  const definitions = new Map(
    controllers.map((one) => [
      one.kind.definition.metadata.name,
      webhooks ? definitionOf(one, webhooks) : one.kind.definition,
    ]),
  );
  const isServed = hasWebhooks(controllers) && webhooks === fromService;
  return [
    ...definitions.values(),
    { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } },
    ...rbacManifests(controllers, { name, namespace }),
    ...(isServed ? [serviceOf(service, name)] : []),
    ...(webhooks ? webhookConfigurations(controllers, webhooks) : []),
    ...(image === undefined ? [] : [deployment({ name, namespace, image, command, user })]),
  ];
}

/** Returns the controllers' service account and its roles. */
function rbacManifests(
  controllers: readonly Controller[],
  { name, namespace }: { readonly name: string; readonly namespace: string },
): readonly KubeObject[] {
  const group = "rbac.authorization.k8s.io";
  const apiVersion = `${group}/v1`;
  const subjects = [{ kind: "ServiceAccount", name, namespace }];
  const place = { name, namespace };
  // The lease has the name of the first controller that the program runs, which may be any of them.
  const rules = [
    ...electionRules(controllers.map((one) => one.name)),
    ...(hasWebhooks(controllers) ? certificateRules(webhookNames(controllers)) : []),
  ];
  const roles = [
    { apiVersion, kind: "ClusterRole", metadata: { name }, rules: controllerRules(controllers) },
    {
      apiVersion,
      kind: "ClusterRoleBinding",
      metadata: { name },
      roleRef: { apiGroup: group, kind: "ClusterRole", name },
      subjects,
    },
    { apiVersion, kind: "Role", metadata: place, rules },
    {
      apiVersion,
      kind: "RoleBinding",
      metadata: place,
      roleRef: { apiGroup: group, kind: "Role", name },
      subjects,
    },
  ];
  return [{ apiVersion: "v1", kind: "ServiceAccount", metadata: place }, ...roles];
}

/**
 * The service through which the API server reaches the webhooks. The operator publishes its CA
 * certificate itself.
 */
function serviceOf(metadata: ObjectMeta, name: string): Service {
  return {
    apiVersion: "v1",
    kind: "Service",
    metadata,
    spec: {
      selector: { "app.kubernetes.io/name": name },
      ports: [{ port: 443, protocol: "TCP", targetPort: WEBHOOK_PORT }],
    },
  };
}

function deployment({
  name,
  namespace,
  image,
  command,
  user,
}: Pick<ManifestOptions, "command" | "user"> & {
  readonly name: string;
  readonly namespace: string;
  readonly image: string;
}): Deployment {
  const labels = { "app.kubernetes.io/name": name };
  const probe = (path: string): object => ({ httpGet: { path, port: HEALTH_PORT } });
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name, namespace, labels },
    spec: {
      replicas: 2,
      selector: { matchLabels: labels },
      template: {
        metadata: { labels },
        spec: {
          serviceAccountName: name,
          securityContext: {
            runAsNonRoot: true,
            ...(user === undefined ? {} : { runAsUser: user, runAsGroup: user }),
            seccompProfile: { type: "RuntimeDefault" },
          },
          containers: [
            {
              name: "operator",
              image,
              ...(command ? { command } : {}),
              ports: [{ name: "health", containerPort: HEALTH_PORT }],
              livenessProbe: probe("/livez"),
              readinessProbe: { ...probe("/readyz"), periodSeconds: 3 },
              resources: { requests: { cpu: "10m", memory: "64Mi" }, limits: { memory: "256Mi" } },
              securityContext: {
                allowPrivilegeEscalation: false,
                readOnlyRootFilesystem: true,
                capabilities: { drop: ["ALL"] },
              },
            },
          ],
        },
      },
    },
  };
}
