/** The cluster's trust bundles, for projected volumes. The watch starts when the first pod needs it. */
import { CLUSTER_TRUST_BUNDLES } from "@sagong/api";
import type { ClusterTrustBundle } from "@sagong/api/gen/certificates-v1";
import type { ClusterTrustBundleProjection } from "@sagong/api/gen/core-v1";
import { matchesLabels } from "@sagong/api/selectors";
import { errorText, untilAborted } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import { Informer, type InformerDependencies } from "@sagong/client/informer";
import { normalizeCertificates } from "@sagong/client/pki";
import { VolumeError } from "../pod/volumes/volume-context.ts";

export class TrustBundles {
  readonly #client: ObjectClient;
  readonly #bundles: Informer<ClusterTrustBundle>;
  #started: Promise<void> | undefined;

  constructor(dependencies: InformerDependencies) {
    this.#client = dependencies.client;
    this.#bundles = new Informer({ resource: CLUSTER_TRUST_BUNDLES }, dependencies);
  }

  /** Returns the certificates of the selected bundles in PEM format. Rejects with `VolumeError`. */
  async read(projection: ClusterTrustBundleProjection, signal: AbortSignal): Promise<string> {
    await (this.#started ??= this.#start(signal));
    const { name, signerName, labelSelector, optional } = projection;
    const isSelected = ({ metadata, spec }: ClusterTrustBundle): boolean =>
      name === undefined
        ? spec.signerName === signerName && matchesLabels(labelSelector, metadata.labels ?? {})
        : metadata.name === name;
    const texts = this.#bundles
      .list()
      .filter(isSelected)
      .map(({ spec }) => spec.trustBundle);
    if (texts.length > 0 || optional) return normalizeCertificates(texts.toSorted().join("\n"));
    if (name !== undefined) throw new VolumeError(`clustertrustbundle "${name}" not found`);
    const hint = labelSelector ? "" : ". To select all, set labelSelector: {}";
    throw new VolumeError(
      `combination of signerName and labelSelector matched zero ClusterTrustBundles${hint}`,
    );
  }

  close(): Promise<void> {
    return this.#bundles.close();
  }

  async #start(signal: AbortSignal): Promise<void> {
    try {
      // An informer would wait forever for a server that does not serve the kind.
      await this.#client.list(CLUSTER_TRUST_BUNDLES, { limit: 1, signal });
    } catch (cause) {
      this.#started = undefined;
      throw new VolumeError(`cannot list ClusterTrustBundles: ${errorText(cause)}`, { cause });
    }
    await untilAborted(this.#bundles.start().synced(), signal);
  }
}
