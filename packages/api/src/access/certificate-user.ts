/**
 * Derives a user from a verified client certificate. The common name is the user name, and the
 * organizations are the groups. Pure.
 */
import type { User } from "../user.ts";

export interface CertificateSubject {
  readonly commonName: string;
  readonly organizations: readonly string[];
}

/** The user, or undefined if the certificate has no common name. */
export function userOfCertificate({
  commonName,
  organizations,
}: CertificateSubject): User | undefined {
  if (commonName === "") return undefined;
  return { name: commonName, groups: [...organizations, "system:authenticated"] };
}
