/** Certificates for ingresses, from an authority that only these tests trust. */
import { generateKeyPairSync } from "node:crypto";
import { connect } from "node:tls";
import { encodeName, writeCertificate } from "@sagong/rpc/x509";
import type { Symptom } from "./failure.ts";
import { secret } from "./manifests.ts";

const DAY_MS = 86_400_000;
const INGRESS_TLS_PORT = 10_443;

const createKeys = () => generateKeyPairSync("ec", { namedCurve: "P-256" });
const authorityKeys = createKeys();
const subject = { commonName: "Test authority", organization: "" };
const issuer = {
  name: encodeName(subject),
  keyId: undefined,
  privateKey: authorityKeys.privateKey,
};
const validity = (daysLeft: number) => ({
  notBeforeMs: Date.now() + (daysLeft - 90) * DAY_MS,
  notAfterMs: Date.now() + daysLeft * DAY_MS,
  addresses: [],
});
const ca = writeCertificate(
  { subject, publicKey: authorityKeys.publicKey, isAuthority: true, names: [], ...validity(80) },
  issuer,
);

export function tlsSecret(name: string, host: string, daysLeft = 60): object {
  const { publicKey, privateKey } = createKeys();
  const own = { subject: { commonName: host, organization: "" }, publicKey, names: [host] };
  const data = {
    "tls.crt": writeCertificate({ ...own, isAuthority: false, ...validity(daysLeft) }, issuer),
    "tls.key": privateKey.export({ type: "pkcs8", format: "pem" }),
  };
  return secret(name, data, "kubernetes.io/tls");
}

/** A client that trusts the authority refuses the certificate for `NAMESPACE.example.com`. */
export const isCertificateRefused: Symptom = ({ namespace }) =>
  new Promise((resolve, reject) => {
    const server = { host: "127.0.0.1", port: INGRESS_TLS_PORT };
    const checks = { servername: `${namespace}.example.com`, ca, rejectUnauthorized: false };
    const socket = connect({ ...server, ...checks }, () => {
      resolve(!socket.authorized);
      socket.destroy();
    }).on("error", reject);
  });
