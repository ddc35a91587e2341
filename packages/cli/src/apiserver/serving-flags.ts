/** Flags of `sagong apiserver` for its HTTPS port, with the names of kube-apiserver. */
import { createSecureContext } from "node:tls";
import type { StartApiServerOptions } from "@sagong/apiserver";
import type { Clock, Logger } from "@sagong/base";
import type { KeyPair } from "@sagong/client/pki";
import { createReloadingReader } from "@sagong/kv/client";
import { type Command as Program, InvalidArgumentError, Option } from "commander";
import { checkPemPath, parseDurationFlag } from "../command-line.ts";

export interface ServingFlags {
  readonly tlsCertFile?: string;
  readonly tlsPrivateKeyFile?: string;
  readonly tlsMinVersion?: string;
  readonly requestTimeout?: number;
}

export function addServingFlags(program: Program): Program {
  return program
    .option(
      "--tls-cert-file <file>",
      "certificate for the HTTPS port, read again when it changes (default: one of the cluster's CA)",
      checkPemPath,
    )
    .option("--tls-private-key-file <file>", "private key of that certificate", checkPemPath)
    .addOption(
      new Option(
        "--tls-min-version <version>",
        "oldest version of TLS at the HTTPS port; never below 1.2",
      ).choices(["VersionTLS10", "VersionTLS11", "VersionTLS12", "VersionTLS13"]),
    )
    .option(
      "--request-timeout <duration>",
      "time limit of requests other than watches and streams (default: 1m)",
      parseTimeout,
    );
}

/** Throws if the certificate and the key do not belong together. */
export function servingOptions(
  { tlsCertFile, tlsPrivateKeyFile, tlsMinVersion, requestTimeout }: ServingFlags,
  dependencies: { readonly clock: Clock; readonly logger: Logger },
): Pick<StartApiServerOptions, "requestTimeoutMs" | "servingCertificate" | "tlsMinVersion"> {
  const options = {
    requestTimeoutMs: requestTimeout,
    tlsMinVersion: tlsMinVersion === "VersionTLS13" ? ("TLSv1.3" as const) : undefined,
  };
  if (tlsCertFile === undefined || tlsPrivateKeyFile === undefined) return options;
  const files = [
    { flag: "--tls-cert-file", path: tlsCertFile },
    { flag: "--tls-private-key-file", path: tlsPrivateKeyFile },
  ];
  return { ...options, servingCertificate: createReloadingReader(files, pairOf, dependencies) };
}

function pairOf(contents: readonly Buffer[]): KeyPair {
  const [cert = "", key = ""] = contents.map(String);
  try {
    createSecureContext({ cert, key });
  } catch (error) {
    const expected = "expected a certificate and its private key";
    throw new Error(`--tls-cert-file and --tls-private-key-file: ${expected}`, { cause: error });
  }
  return { cert, key };
}

function parseTimeout(text: string): number {
  const ms = parseDurationFlag(text);
  if (ms > 0) return ms;
  throw new InvalidArgumentError("Expected a duration above 0.");
}
