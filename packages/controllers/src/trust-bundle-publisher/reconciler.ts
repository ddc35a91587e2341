/** Keeps exactly one trust bundle for a signer, and restores it when it is deleted or changed. */
import { createHash } from "node:crypto";
import { CLUSTER_TRUST_BUNDLES } from "@sagong/api";
import type { ControllerAccount } from "@sagong/api/access";
import { trustBundlePrefix } from "@sagong/api/types";
import {
  type ControllerContext,
  createIfMissing,
  deleteByUid,
  QueueController,
} from "@sagong/client/controller";
import { normalizeCertificates, parseCertificate, pemBlocks } from "@sagong/client/pki";

export interface PublishedBundle {
  readonly account: ControllerAccount;
  readonly signerName: string;
  /** The last part of the bundle's name. Default: a hash of the content, as in Kubernetes. */
  readonly suffix?: string;
  /** Returns the current CA certificates in PEM format. */
  readonly read: () => string | undefined;
}

/** Interval of the checks for a renewed CA. */
const RECHECK_MS = 60_000;
const HASH_LENGTH = 24;

export class TrustBundlePublisher extends QueueController {
  readonly name: string;
  readonly #bundles = this.context.informer(CLUSTER_TRUST_BUNDLES);
  readonly #published: PublishedBundle;

  constructor(shared: ControllerContext, published: PublishedBundle) {
    super(shared.as(published.account));
    this.name = `${published.signerName.split("/")[1]}-clustertrustbundle-publisher`;
    this.#published = published;
  }

  start(): void {
    const { signerName } = this.#published;
    this.#bundles.onChange((_now, _before, { spec }) => {
      if (spec.signerName === signerName) this.queue.add(signerName);
    });
    this.queue.add(signerName);
  }

  protected async reconcile(signerName: string): Promise<void> {
    this.queue.addAfter(signerName, RECHECK_MS);
    const trustBundle = normalizeCertificates(this.#published.read() ?? "");
    if (trustBundle === "") return;
    const { client } = this.context;
    const hash = createHash("sha256").update(trustBundle).digest("hex").slice(0, HASH_LENGTH);
    const name = trustBundlePrefix(signerName) + (this.#published.suffix ?? hash);
    const spec = { signerName, trustBundle };
    const known = this.#bundles.get(name);
    if (!known) await createIfMissing(client, CLUSTER_TRUST_BUNDLES, { metadata: { name }, spec });
    else if (describeAnchors(known.spec.trustBundle ?? "") !== describeAnchors(trustBundle))
      await client.update(CLUSTER_TRUST_BUNDLES, { ...known, spec });
    for (const other of this.#bundles.list()) {
      if (other.spec.signerName === signerName && other.metadata.name !== name)
        await deleteByUid(client, CLUSTER_TRUST_BUNDLES, other);
    }
  }
}

/** Omits serial numbers and signatures, which differ each time that a CA is derived. */
function describeAnchors(pem: string): string {
  const anchors = pemBlocks(pem).map(parseCertificate);
  const format = { type: "spki", format: "pem" } as const;
  return JSON.stringify(
    anchors.map((one) => one && [one.subject, one.validTo, one.publicKey.export(format)]),
  );
}
