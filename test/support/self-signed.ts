/** Creates self-signed certificates with openssl. */
import { findTool, run } from "./tools.ts";

const EC = "req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -days 2".split(" ");

export interface CertificateFiles {
  readonly cert: string;
  readonly key: string;
}

/**
 * Writes the files `<folder>/<name>.crt` and `.key`. `altName` has openssl's format: `DNS:name`,
 * `IP:127.0.0.1`.
 */
export async function writeSelfSignedCertificate(
  folder: string,
  name: string,
  altName: string,
): Promise<CertificateFiles> {
  const [cert, key] = [`${folder}/${name}.crt`, `${folder}/${name}.key`];
  const subject = ["-subj", `/CN=${name}`, "-addext", `subjectAltName=${altName}`];
  const files = ["-keyout", key, "-out", cert];
  const made = await run(findTool("openssl") ?? "openssl", [...EC, ...subject, ...files]);
  if (made.code !== 0) throw new Error(made.stderr);
  return { cert, key };
}
