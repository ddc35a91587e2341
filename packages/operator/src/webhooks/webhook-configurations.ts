/** The manifests that make an API server call the controllers' webhooks. Pure. */
import type { Resource } from "@sagong/api";
import type {
  MutatingWebhookConfiguration,
  ValidatingWebhookConfiguration,
  WebhookClientConfig,
} from "@sagong/api/gen/admissionregistration-v1";
import type { CustomResourceDefinition } from "@sagong/api/gen/apiextensions-v1";
import type { Controller } from "../controller/controller.ts";

const GROUP = "admissionregistration.k8s.io";

const configurations = (resource: string, kind: string) =>
  ({ group: GROUP, version: "v1", resource, kind, namespaced: false }) as const;

export const VALIDATING: Resource<ValidatingWebhookConfiguration> = configurations(
  "validatingwebhookconfigurations",
  "ValidatingWebhookConfiguration",
);
export const MUTATING: Resource<MutatingWebhookConfiguration> = configurations(
  "mutatingwebhookconfigurations",
  "MutatingWebhookConfiguration",
);

/**
 * Returns the verbs for which a controller has webhooks. Each webhook's path starts with its verb.
 */
export function webhooksOf({ options }: Controller): readonly ("mutate" | "validate")[] {
  return (["mutate", "validate"] as const).filter((verb) => options[verb] !== undefined);
}

export function hasWebhooks(controllers: readonly Controller[]): boolean {
  return controllers.some((one) => webhooksOf(one).length > 0 || one.kind.conversion);
}

/** The definition of a controller's kind, with its older versions. */
export function definitionOf(
  { name, kind: { definition, conversion } }: Controller,
  clientOf: (path: string) => WebhookClientConfig,
): CustomResourceDefinition {
  if (!conversion) return definition;
  const webhook = {
    clientConfig: clientOf(`/convert/${name}`),
    conversionReviewVersions: ["v1"],
  };
  const { spec } = definition;
  const versions = [...spec.versions, ...conversion.versions];
  return {
    ...definition,
    spec: { ...spec, versions, conversion: { strategy: "Webhook", webhook } },
  };
}

/** `clientOf` returns the address of a path. The certificate authority may be added later. */
export function webhookConfigurations(
  controllers: readonly Controller[],
  clientOf: (path: string) => WebhookClientConfig,
): readonly (MutatingWebhookConfiguration | ValidatingWebhookConfiguration)[] {
  return controllers.flatMap((controller) =>
    webhooksOf(controller).map((verb) => {
      const { name, kind } = controller;
      const rule = {
        apiGroups: [kind.group],
        apiVersions: [kind.version],
        resources: [kind.resource],
        operations: ["CREATE", "UPDATE"],
      };
      const webhook = {
        name,
        admissionReviewVersions: ["v1"],
        clientConfig: clientOf(`/${verb}/${name}`),
        rules: [rule],
        sideEffects: "None",
      };
      const { kind: type } = verb === "mutate" ? MUTATING : VALIDATING;
      return { apiVersion: `${GROUP}/v1`, kind: type, metadata: { name }, webhooks: [webhook] };
    }),
  );
}
