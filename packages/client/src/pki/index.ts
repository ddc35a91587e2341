/** The cluster's CA, certificates, keys and kubeconfig files. */
export {
  BOOTSTRAP_NAMESPACE,
  BOOTSTRAP_TOKEN_TYPE,
  bootstrapExpiryMs,
  bootstrapSecretName,
  type BootstrapToken,
  bootstrapUser,
  clusterInfoSignature,
  parseBootstrapToken,
  usableToken,
} from "./bootstrap-token.js";
export { CertificateAuthorities, certificatesIn } from "./certificate-authorities.js";
export { renewAuthority } from "./certificate-authority.js";
export {
  type AlternativeName,
  type CertificateRequest,
  readCertificateRequest,
} from "./certificate-request.js";
export { deriveAuthority } from "./derive-authority.js";
export { followCertificate } from "./follow-certificate.js";
export {
  type NamedUid,
  readToken,
  type SecretTokenClaims,
  signToken,
  type TokenClaims,
} from "./json-web-token.js";
export { isMatchingPair, type KeyPair, readPair } from "./key-pair-files.js";
export {
  KUBECONFIG_CONTEXT,
  type KubeconfigFile,
  renewKubeconfig,
  writeKubeconfig,
} from "./kubeconfig-file.js";
export { listCertificates, type ListedCertificate } from "./list-certificates.js";
export { openServiceAccountKey } from "./open-sa-key.js";
export { normalizeCertificates, parseCertificate, type PemBlock, pemBlocks } from "./pem-blocks.js";
export {
  type ClusterPki,
  FRONT_PROXY_NAME,
  makeStoreCertificates,
  openFrontProxy,
  openPki,
  STORE_CERTIFICATES,
} from "./pki.js";
export { DATE_POLL_MS, renewCertificates } from "./renew-certificates.js";
export {
  certificateSerials,
  followRevocations,
  REVOCATIONS,
  revokeCertificates,
} from "./revocations.js";
export { createBoxRecipient, sealBox, type SealedBox } from "./sealed-box.js";
export { ACCOUNT_NAME, ACCOUNT_UID, signSecretToken, TOKEN_SECRET_TYPE } from "./secret-token.js";
export {
  publicKeysIn,
  type ServiceAccountKey,
  ServiceAccountKeys,
} from "./service-account-keys.js";
export { readSharedKeys, type SharedKeys, writeSharedKeys } from "./shared-keys.js";
export { signCertificateRequest } from "./sign-certificate-request.js";
export { encodeCertificateRequest, writeCertificateRequest } from "./write-certificate-request.js";
