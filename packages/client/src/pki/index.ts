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
} from "./bootstrap-token.ts";
export { CertificateAuthorities, certificatesIn } from "./certificate-authorities.ts";
export { type Authority, openAuthority, renewAuthority } from "./certificate-authority.ts";
export {
  type AlternativeName,
  type CertificateRequest,
  readCertificateRequest,
} from "./certificate-request.ts";
export { deriveAuthority } from "./derive-authority.ts";
export { followCertificate } from "./follow-certificate.ts";
export {
  type NamedUid,
  readToken,
  type SecretTokenClaims,
  signToken,
  type TokenClaims,
} from "./json-web-token.ts";
export { isMatchingPair, type KeyPair, readPair } from "./key-pair-files.ts";
export {
  KUBECONFIG_CONTEXT,
  type KubeconfigFile,
  renewKubeconfig,
  writeKubeconfig,
} from "./kubeconfig-file.ts";
export { listCertificates, type ListedCertificate } from "./list-certificates.ts";
export { openServiceAccountKey } from "./open-sa-key.ts";
export { normalizeCertificates, parseCertificate, type PemBlock, pemBlocks } from "./pem-blocks.ts";
export {
  type ClusterPki,
  FRONT_PROXY_NAME,
  type LeafSpec,
  makeStoreCertificates,
  openFrontProxy,
  openLeaf,
  openPki,
  STORE_CERTIFICATES,
} from "./pki.ts";
export { DATE_POLL_MS, renewCertificates } from "./renew-certificates.ts";
export {
  certificateSerials,
  followRevocations,
  REVOCATIONS,
  revokeCertificates,
} from "./revocations.ts";
export { createBoxRecipient, sealBox, type SealedBox } from "./sealed-box.ts";
export { ACCOUNT_NAME, ACCOUNT_UID, signSecretToken, TOKEN_SECRET_TYPE } from "./secret-token.ts";
export {
  publicKeysIn,
  type ServiceAccountKey,
  ServiceAccountKeys,
} from "./service-account-keys.ts";
export { readSharedKeys, type SharedKeys, writeSharedKeys } from "./shared-keys.ts";
export { signCertificateRequest } from "./sign-certificate-request.ts";
export { encodeCertificateRequest, writeCertificateRequest } from "./write-certificate-request.ts";
