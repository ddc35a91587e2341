/**
 * Checks that a node's serving certificate contains only addresses that belong to this node alone.
 * With a certificate for the API server's address a machine could impersonate the API server. Pure.
 */
import type { CertificateSigningRequest } from "@sagong/api/gen/certificates-v1";
import type { Node } from "@sagong/api/gen/core-v1";
import { addressBytes } from "@sagong/rpc/x509";
import {
  certificateRequestOf,
  KUBELET_SERVING_SIGNER,
  kubeletServingError,
} from "../certificate-signing/plan.ts";

export interface KnownAddresses {
  readonly nodes: readonly Node[];
  /** Addresses of the API server. */
  readonly servers: readonly string[];
}

export interface ServingRequest {
  readonly nodeName: string;
  /** Addresses as hexadecimal digits. */
  readonly addresses: readonly string[];
}

const USER = "system:node:";

/**
 * Extracts the node and the addresses from a serving certificate request. Undefined if a person
 * must decide, because the requester is not that node or the request also contains names.
 */
export function parseServingRequest({
  spec,
  status,
}: CertificateSigningRequest): ServingRequest | undefined {
  const isOpen = !status?.certificate && (status?.conditions ?? []).length === 0;
  if (!isOpen || spec.signerName !== KUBELET_SERVING_SIGNER) return undefined;
  const request = certificateRequestOf(spec);
  const { commonName, alternatives } = request;
  if (spec.username !== commonName || !spec.groups?.includes("system:nodes")) return undefined;
  if (kubeletServingError(request, spec.usages ?? []) !== undefined) return undefined;
  if (alternatives.some(({ kind }) => kind !== "address")) return undefined;
  const addresses = alternatives.map(({ value }) => hex(value.contents()));
  return { nodeName: commonName.slice(USER.length), addresses };
}

export function ownsAddresses(
  { nodeName, addresses }: ServingRequest,
  { nodes, servers }: KnownAddresses,
): boolean {
  const own = nodes.find(({ metadata }) => metadata.name === nodeName);
  const others = nodes.filter((node) => node !== own).flatMap(addressesOf);
  const taken = new Set([...others, ...servers.map((address) => hex(addressBytes(address)))]);
  const known = own ? addressesOf(own) : [];
  return addresses.every(
    (address) => known.includes(address) && !taken.has(address) && !isLoopback(address),
  );
}

const ADDRESS_TYPES: readonly string[] = ["InternalIP", "ExternalIP"];

function addressesOf({ status }: Node): readonly string[] {
  return (status?.addresses ?? [])
    .filter(({ type }) => ADDRESS_TYPES.includes(type))
    .map(({ address }) => hex(addressBytes(address)));
}

/** Loopback addresses (127.0.0.0/8 and ::1), which every machine has. */
function isLoopback(address: string): boolean {
  return address.length === 8 ? address.startsWith("7f") : /^0*1$/.test(address);
}

function hex(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString("hex");
}
