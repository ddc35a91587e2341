import type { KubeObject } from "@sagong/api";
import type { AdmissionReader, AdmissionRequest } from "./admission.ts";
import { AdmissionChain } from "./admission-chain.ts";

/** Wraps the admission chain for writes that will not be stored. Plug-ins and webhooks see a dry run. */
export class DryRunAdmission extends AdmissionChain {
  readonly #chain: AdmissionChain;

  constructor(chain: AdmissionChain) {
    super([]);
    this.#chain = chain;
  }

  override has(name: string): boolean {
    return this.#chain.has(name);
  }

  override admit(request: AdmissionRequest, reader: AdmissionReader): Promise<KubeObject> {
    return this.#chain.admit(asDryRun(request), reader);
  }

  override validate(request: AdmissionRequest, reader: AdmissionReader): Promise<void> {
    return this.#chain.validate(asDryRun(request), reader);
  }
}

function asDryRun(request: AdmissionRequest): AdmissionRequest {
  return { ...request, context: { ...request.context, dryRun: true } };
}
