export {
  type CertificateContent,
  encodeName,
  type Issuer,
  keyIdentifier,
  type KeyUsages,
  renewalIdOf,
  signatureSchemeOf,
  type Subject,
  subjectKeyId,
  subjectName,
  writeCertificate,
} from "./certificate.js";
export { matchesHost, type CertificateNames, namesOf } from "./certificate-names.js";
export { writeRevocationList } from "./write-revocation-list.js";
export { readRevokedSerials } from "./read-revocation-list.js";
export {
  addressBytes,
  alternativeNames,
  encodeBitString,
  oid,
  pemText,
  sequence,
  SUBJECT_ALTERNATIVES,
  encodeTagged,
} from "./der.js";
