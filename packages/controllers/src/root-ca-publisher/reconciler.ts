/**
 * Keeps a config map `kube-root-ca.crt` in every namespace, and restores it when it is deleted or
 * changed.
 */
import {
  CONFIG_MAPS,
  isApiError,
  isNamespaceTerminating,
  NAMESPACES,
  ROOT_CA_NAME,
} from "@sagong/api";
import { type ControllerContext, QueueController } from "@sagong/client/controller";
import { renewCertificates } from "@sagong/client/pki";
import { planRootCa } from "./plan.ts";

export class RootCaPublisher extends QueueController {
  readonly name: string = "root-ca-certificate-publisher";
  readonly #rootCa: () => string | undefined;
  readonly #namespaces;
  readonly #maps;
  #stopRenewal: () => Promise<void> = () => Promise.resolve();

  /** `rootCa` returns the CA that currently signs the API server's certificate, in PEM format. */
  constructor(
    shared: ControllerContext,
    { rootCa }: { readonly rootCa: () => string | undefined },
  ) {
    const context = shared.as("root-ca-cert-publisher");
    super(context, "root_ca_cert_publisher");
    this.#rootCa = rootCa;
    this.#namespaces = context.informer(NAMESPACES);
    this.#maps = context.informer(CONFIG_MAPS, { fieldSelector: `metadata.name=${ROOT_CA_NAME}` });
  }

  start(): void {
    this.#namespaces.onChange((now) => now && this.queue.add(now.metadata.name));
    this.#maps.onChange((_now, _before, { metadata }) => this.queue.add(metadata.namespace ?? ""));
    // A renewed CA changes every config map.
    this.#stopRenewal = renewCertificates(() => {
      for (const { metadata } of this.#namespaces.list()) this.queue.add(metadata.name);
      return Promise.resolve();
    }, this.context);
  }

  override async close(): Promise<void> {
    await this.#stopRenewal();
    await this.queue.close();
  }

  protected async reconcile(namespace: string): Promise<void> {
    const there = this.#namespaces.get(namespace);
    if (!there || there.metadata.deletionTimestamp !== undefined) return;
    const known = this.#maps.get(`${namespace}/${ROOT_CA_NAME}`);
    const rootCa = this.#rootCa();
    const wanted = rootCa === undefined ? undefined : planRootCa(namespace, known, rootCa);
    if (!wanted) return;
    const { client } = this.context;
    try {
      await (known ? client.update(CONFIG_MAPS, wanted) : client.create(CONFIG_MAPS, wanted));
    } catch (error) {
      // Another component changed the config map or the namespace. The informer reports the change.
      const isPast = isApiError(error, "AlreadyExists", "Conflict", "NotFound");
      if (!isPast && !isNamespaceTerminating(error)) throw error;
    }
  }
}
