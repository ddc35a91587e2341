/** Maps hosts to the secrets that hold their certificates. */
import type { Ingress } from "@sagong/api/gen/networking-v1";

export interface CertificateBinding {
  /**
   * Hosts in lower case, with or without a wildcard. A single empty string stands for the names in
   * the certificate.
   */
  readonly hosts: readonly string[];
  /** Key of the secret: `namespace/name`. */
  readonly secret: string;
  /** Names with this ending get the certificate if no other binding matches. Default: none. */
  readonly fallbackSuffix?: string | undefined;
}

export function certificatesOf({ metadata, spec }: Ingress): readonly CertificateBinding[] {
  return (spec?.tls ?? []).flatMap(({ hosts = [], secretName }) =>
    secretName
      ? {
          hosts: hosts.length === 0 ? [""] : hosts.map((host) => host.toLowerCase()),
          secret: `${metadata.namespace}/${secretName}`,
        }
      : [],
  );
}
