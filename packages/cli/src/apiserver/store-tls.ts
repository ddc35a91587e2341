/** The API server's certificates for its store, read again when their files change. */
import { createSecureContext } from "node:tls";
import type { Clock, Logger } from "@sagong/base";
import { createReloadingReader, type EtcdClientOptions } from "@sagong/kv/client";
import { readPemFile } from "../command-line.ts";

export interface StoreTlsFlags {
  readonly etcdCafile?: string;
  readonly etcdCertfile?: string;
  readonly etcdKeyfile?: string;
}

export function storeTls(
  { etcdCafile: caFile, etcdCertfile: certFile, etcdKeyfile: keyFile }: StoreTlsFlags,
  dependencies: { readonly clock: Clock; readonly logger: Logger },
): NonNullable<EtcdClientOptions["tls"]> {
  const authority = caFile === undefined ? {} : { ca: readPemFile(caFile) };
  if (certFile === undefined || keyFile === undefined) return authority;
  const files = [
    { flag: "--etcd-certfile", path: certFile },
    { flag: "--etcd-keyfile", path: keyFile },
    ...(caFile === undefined ? [] : [{ flag: "--etcd-cafile", path: caFile }]),
  ];
  const use = (contents: readonly Buffer[]) => {
    const [cert = "", key = "", ca] = contents.map(String);
    createSecureContext({ cert, key }); // Throws if only one of the two was replaced so far.
    return { cert, key, ...(ca === undefined ? {} : { ca }) };
  };
  const current = createReloadingReader(files, use, dependencies);
  return { ...current(), current };
}
