/**
 * Serves webhooks in a pod. All replicas share one certificate, which the first replica stores in a
 * secret. The webhook configurations trust the certificate's CA.
 */
import { ifFound, isApiError, SECRETS } from "@sagong/api";
import type { Secret } from "@sagong/api/gen/core-v1";
import { CUSTOM_RESOURCE_DEFINITIONS } from "@sagong/api/kinds";
import { type Clock, errorText, type Logger, TaskGroup, type Timer } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import type { ListenAddress, ListeningServer } from "@sagong/client/controller";
import type { Controller } from "../controller/controller.ts";
import { ensureCertificates, type WebhookCertificates } from "./webhook-certificates.ts";
import { MUTATING, VALIDATING, webhooksOf } from "./webhook-configurations.ts";
import { serveWebhooks, type WebhookServer } from "./webhook-server.ts";

export interface WebhookAddress extends ListenAddress {
  /** Namespace of the pods. */
  readonly namespace: string;
}

export interface WebhookDependencies {
  readonly client: ObjectClient;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Returns the possible names of the webhook service and of the certificate's secret. The first one
 * is used. The manifests may have been written from the same controllers in another order.
 */
export function webhookNames(controllers: readonly Controller[]): readonly string[] {
  return [...new Set(controllers.map(({ kind }) => `${kind.plural}-webhooks`))];
}

/** Interval at which the certificate is checked. */
const CHECK_MS = 3_600_000;
/** Maximum attempts if several replicas write the secret at the same time. */
const MAX_ATTEMPTS = 5;

/** Resolves when the webhooks answer. */
export async function runWebhooks(
  controllers: readonly Controller[],
  { namespace, ...address }: WebhookAddress,
  dependencies: WebhookDependencies,
): Promise<ListeningServer> {
  const { clock, logger } = dependencies;
  const names = webhookNames(controllers);
  const renew = async (): Promise<WebhookCertificates> => {
    const latest = await ensureSharedCertificates({ namespace, names }, dependencies);
    for (const one of controllers) await publishCaBundle(one, latest["ca.crt"], dependencies);
    return latest;
  };
  const pairOf = (latest: WebhookCertificates): { cert: string; key: string } => {
    return { cert: latest["tls.crt"], key: latest["tls.key"] };
  };
  const tls = pairOf(await renew());
  const server: WebhookServer = await serveWebhooks(controllers, { ...address, tls }, logger);
  const tasks = new TaskGroup((error) =>
    logger.warn("certificate of the webhooks was not checked: retrying", {
      error: errorText(error),
    }),
  );
  let timer: Timer;
  const schedule = (): void => {
    timer = clock.schedule(CHECK_MS, () => {
      tasks.run("renew", async () => server.renewCertificate(pairOf(await renew())));
      schedule();
    });
  };
  schedule();
  return {
    port: server.port,
    close: async () => {
      timer.cancel();
      await tasks.settled();
      await server.close();
    },
  };
}

/** Returns the certificates from the secret. Creates or renews them if needed. */
async function ensureSharedCertificates(
  { namespace, names }: { readonly namespace: string; readonly names: readonly string[] },
  { client, clock }: WebhookDependencies,
): Promise<WebhookCertificates> {
  const key = { namespace, name: names[0] ?? "" };
  const hosts = names.map((name) => `${name}.${namespace}.svc`);
  for (let attempt = 1; ; attempt++) {
    const secret = await ifFound(client.get(SECRETS, key));
    const known = secret && certificatesIn(secret);
    const latest = ensureCertificates(known, { clock, names: hosts });
    if (latest === known) return latest;
    const data = Object.fromEntries(
      Object.entries(latest).map(([name, pem]) => [name, Buffer.from(pem).toString("base64")]),
    );
    try {
      if (secret) await client.update(SECRETS, { ...secret, data });
      else await client.create(SECRETS, { metadata: key, data });
      return latest;
    } catch (error) {
      // Another replica was faster.
      if (!isApiError(error, "AlreadyExists", "Conflict") || attempt === MAX_ATTEMPTS) throw error;
    }
  }
}

function certificatesIn({ data = {} }: Secret): WebhookCertificates | undefined {
  const text = (name: string): string => Buffer.from(data[name] ?? "", "base64").toString("utf8");
  const found = {
    "ca.crt": text("ca.crt"),
    "ca.key": text("ca.key"),
    "tls.crt": text("tls.crt"),
    "tls.key": text("tls.key"),
  };
  return Object.values(found).includes("") ? undefined : found;
}

/** Configures the API server to trust the webhooks' CA. */
async function publishCaBundle(
  controller: Controller,
  authority: string,
  { client }: WebhookDependencies,
): Promise<void> {
  const caBundle = Buffer.from(authority).toString("base64");
  if (controller.kind.conversion) {
    const key = { name: controller.kind.definition.metadata.name ?? "" };
    const { spec } = await client.get(CUSTOM_RESOURCE_DEFINITIONS, key);
    if (spec.conversion?.webhook?.clientConfig?.caBundle !== caBundle) {
      const patch = { spec: { conversion: { webhook: { clientConfig: { caBundle } } } } };
      await client.patch(CUSTOM_RESOURCE_DEFINITIONS, key, patch, { type: "merge" });
    }
  }
  for (const verb of webhooksOf(controller)) {
    const resource = verb === "mutate" ? MUTATING : VALIDATING;
    const key = { name: controller.name };
    const { webhooks = [] } = await client.get(resource, key);
    if (webhooks.every(({ clientConfig }) => clientConfig.caBundle === caBundle)) continue;
    const wanted = webhooks.map(({ name }) => ({ name, clientConfig: { caBundle } }));
    await client.patch(resource, key, { webhooks: wanted }, { type: "strategic-merge" });
  }
}
