/**
 * Opens the registry of all served kinds, together with the authorizers and the admission for
 * writes.
 */
import {
  ADDED_GROUPS,
  ResourceCatalogue,
  servedKinds,
  type ServiceRanges,
  SERVICES,
} from "@sagong/api";
import { NAMESPACE, serviceKind } from "@sagong/api/kinds";
import type { NodeClient } from "@sagong/client/agent";
import { createAdmission } from "../../admission/create-admission.ts";
import { readStaticManifests } from "../../admission/read-static-manifests.ts";
import { DEFAULT_AUTHORIZERS } from "../../authorizers/authorizer-settings.ts";
import { openAuthorizers } from "../../authorizers/open-authorizers.ts";
import { reloadAuthorizationFile } from "../../authorizers/reload-authorization-file.ts";
import { restorePastValues } from "../../history/past-secrets.ts";
import { Registry } from "../../registry/registry.ts";
import { objectKey } from "../../storage/key-path.ts";
import { findSilentMembers, findWriteRefusal } from "../../storage/store-problem.ts";
import { WebhookClient } from "../../webhook/webhook-client.ts";
import { AccessControl } from "../access-control.ts";
import type { StartApiServerOptions } from "../api-server-options.ts";
import { connectToService } from "../proxy/connect-to-service.ts";
import type { PartDependencies } from "./closers.ts";
import type { OpenedStorage } from "./open-storage.ts";

export interface RegistryDependencies extends PartDependencies, OpenedStorage {
  readonly ranges: ServiceRanges;
  readonly nodeClient: NodeClient;
}

export interface OpenedRegistry {
  readonly registry: Registry;
  readonly webhooks: WebhookClient;
  readonly access: AccessControl;
}

/** Rejects if the settings of an authorizer are invalid. */
export async function openRegistry(
  options: StartApiServerOptions,
  dependencies: RegistryDependencies,
): Promise<OpenedRegistry> {
  const { clock, random, logger, newUid, opened, schema, store, storage, history, nodeClient } =
    dependencies;
  // Admission calls webhooks. Webhooks are services, and the registry knows their addresses.
  const webhooks = new WebhookClient({
    clock,
    connectToService: (service, signal) =>
      connectToService(service, { registry, nodeClient, random, signal }),
  });
  opened.add(() => webhooks.close());
  const access = await openAccessControl(options, dependencies);
  const manifests = await readStaticManifests(options.admission ?? {}, schema, logger);
  const registry: Registry = new Registry({
    requestTimeoutMs: options.requestTimeoutMs,
    admission: createAdmission(
      { ...options.admission, addOns: options.addOns },
      { webhooks, logger, manifests },
    ),
    schema,
    storage,
    clock,
    random,
    logger,
    newUid,
    pause: dependencies.pause,
    catalogue: catalogueOf(options, dependencies),
    recordAuthor: (...write) => history.recordAuthor(...write),
    noteOf: (...write) => history.noteOf(...write),
    restoreSecret: (secret, context) => {
      const { authorizer, visibleVersions } = registry;
      return restorePastValues(secret, context, {
        past: history.past,
        authorizer,
        visibleVersions,
      });
    },
    namespaceCreatedAt: (name) => history.past.findCreateRevision(objectKey(NAMESPACE, { name })),
    storeProblem: async () =>
      (await findWriteRefusal(store)) ?? findSilentMembers(store, dependencies.connectToMember),
    authorizer: access.authorizer,
  });
  opened.add(() => registry.close());
  access.start(registry, clock, options);
  opened.add(() => access.close());
  return { registry, webhooks, access };
}

async function openAccessControl(
  { authorization = DEFAULT_AUTHORIZERS, authorizationFile, addOns }: StartApiServerOptions,
  { clock, logger, opened }: PartDependencies,
): Promise<AccessControl> {
  const access = new AccessControl(
    await openAuthorizers(authorization, { clock, logger }),
    addOns?.secretAnnotation,
  );
  if (authorizationFile !== undefined) {
    const replace = access.replace.bind(access);
    opened.add(
      reloadAuthorizationFile(authorizationFile, authorization, { clock, logger, replace }),
    );
  }
  return access;
}

function catalogueOf(
  { runtimeConfig, emulatedVersion, plain }: StartApiServerOptions,
  { ranges }: RegistryDependencies,
): ResourceCatalogue {
  const kinds = servedKinds(runtimeConfig, emulatedVersion).filter(
    ({ group }) => !plain || !ADDED_GROUPS.has(group),
  );
  const catalogue = new ResourceCatalogue(kinds);
  if (catalogue.find(SERVICES)) catalogue.add(serviceKind(ranges));
  return catalogue;
}
