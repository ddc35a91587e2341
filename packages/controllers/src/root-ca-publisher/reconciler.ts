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
import type { Controller, ControllerContext, WorkQueue } from "@sagong/client/controller";
import { renewCertificates } from "@sagong/client/pki";
import { planRootCa } from "./plan.ts";

export class RootCaPublisher implements Controller {
  readonly name: string = "root-ca-certificate-publisher";
  readonly #context: ControllerContext;
  readonly #rootCa: () => string | undefined;
  readonly #queue: WorkQueue;
  readonly #namespaces;
  readonly #maps;
  #stopRenewal: () => Promise<void> = () => Promise.resolve();

  /** `rootCa` returns the CA that currently signs the API server's certificate, in PEM format. */
  constructor(
    shared: ControllerContext,
    { rootCa }: { readonly rootCa: () => string | undefined },
  ) {
    const context = shared.as("root-ca-cert-publisher");
    this.#context = context;
    this.#rootCa = rootCa;
    this.#namespaces = context.informer(NAMESPACES);
    this.#maps = context.informer(CONFIG_MAPS, { fieldSelector: `metadata.name=${ROOT_CA_NAME}` });
    this.#queue = context.workQueue("root_ca_cert_publisher", (key) => this.#reconcile(key));
  }

  start(): void {
    this.#namespaces.onChange((now) => now && this.#queue.add(now.metadata.name));
    this.#maps.onChange((now, before) =>
      this.#queue.add((now ?? before)?.metadata.namespace ?? ""),
    );
    // A renewed CA changes every config map.
    this.#stopRenewal = renewCertificates(() => {
      for (const { metadata } of this.#namespaces.list()) this.#queue.add(metadata.name);
      return Promise.resolve();
    }, this.#context);
  }

  async close(): Promise<void> {
    await this.#stopRenewal();
    await this.#queue.close();
  }

  async #reconcile(namespace: string): Promise<void> {
    const there = this.#namespaces.get(namespace);
    if (!there || there.metadata.deletionTimestamp !== undefined) return;
    const known = this.#maps.get(`${namespace}/${ROOT_CA_NAME}`);
    const rootCa = this.#rootCa();
    const wanted = rootCa === undefined ? undefined : planRootCa(namespace, known, rootCa);
    if (!wanted) return;
    const { client } = this.#context;
    try {
      await (known ? client.update(CONFIG_MAPS, wanted) : client.create(CONFIG_MAPS, wanted));
    } catch (error) {
      // Another component changed the config map or the namespace. The informer reports the change.
      const isPast = isApiError(error, "AlreadyExists", "Conflict", "NotFound");
      if (!isPast && !isNamespaceTerminating(error)) throw error;
    }
  }
}
