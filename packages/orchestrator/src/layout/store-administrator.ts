import { readFileSync } from "node:fs";
import { join } from "node:path";
import { STORE_CERTIFICATES } from "@sagong/client/pki";

/** The certificates with which an administrator connects to the store of a cluster's folder. */
export function storeAdministrator(storePkiDir: string): {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
} {
  const read = (file: string): string => readFileSync(join(storePkiDir, file), "utf8");
  const { admin } = STORE_CERTIFICATES;
  return { ca: read("ca.crt"), cert: read(`${admin}.crt`), key: read(`${admin}.key`) };
}
