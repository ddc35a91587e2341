/** kubeadm's flags for a load balancer in front of the API servers. Later starts keep them. */
import { isIPv6 } from "node:net";
import type { MachineSettings } from "@sagong/orchestrator/parts";
import { type Command as Program, InvalidArgumentError } from "commander";
import { parseCertificateNames, DNS_NAME } from "../command-line.ts";

export interface EndpointFlags {
  readonly controlPlaneEndpoint?: string;
  readonly apiserverCertExtraSans?: readonly string[];
}

export function addEndpointFlags(program: Program): Program {
  return program
    .option(
      "--control-plane-endpoint <host:port>",
      "address of a load balancer in front of the API servers, at which other machines join",
      parseEndpointFlag,
    )
    .option(
      "--apiserver-cert-extra-sans <names>",
      "names and addresses to add to the API server's certificate, comma-separated",
      parseCertificateNames,
    );
}

export function endpointSettings({
  controlPlaneEndpoint,
  apiserverCertExtraSans: certSans,
}: EndpointFlags): MachineSettings {
  return { controlPlaneEndpoint, certSans };
}

const API_PORT = 6443;

function parseEndpointFlag(text: string): string {
  const host = isIPv6(text) ? `[${text}]` : text;
  const url = URL.canParse(`node://${host}`) ? new URL(`node://${host}`) : undefined;
  if (url?.host === host && (host.startsWith("[") || DNS_NAME.test(url.hostname))) {
    return `${url.hostname}:${url.port || API_PORT}`;
  }
  throw new InvalidArgumentError("Expected HOST or HOST:PORT, such as api.example.com:6443.");
}
