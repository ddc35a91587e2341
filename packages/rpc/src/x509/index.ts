export {
  type CertificateContent,
  encodeName,
  type Issuer,
  keyIdentifier,
  renewalIdOf,
  signatureSchemeOf,
  type Subject,
  subjectKeyId,
  subjectName,
  writeCertificate,
} from "./certificate.ts";
export { matchesHost, namesOf } from "./certificate-names.ts";
export { writeRevocationList } from "./write-revocation-list.ts";
export { readRevokedSerials } from "./read-revocation-list.ts";
export {
  addressBytes,
  alternativeNames,
  encodeBitString,
  oid,
  pemText,
  sequence,
  SUBJECT_ALTERNATIVES,
  encodeTagged,
} from "./der.ts";
