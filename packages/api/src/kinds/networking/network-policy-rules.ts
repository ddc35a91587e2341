/** Validation of a network policy (k8s.io/kubernetes pkg/apis/networking/validation). */
import type {
  IPBlock,
  NetworkPolicy,
  NetworkPolicyPeer,
  NetworkPolicyPort,
} from "../../gen/networking-v1.ts";
import { legacyRangeError, parseRange, rangeHolds } from "../../meta/ip-range.ts";
import type { Given } from "../../resource.ts";
import { rangeWarnings } from "../../types/address-warnings.ts";
import { validatePort, validateTargetPort } from "../../types/validate-port.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { validateSelector } from "../../validation/validate-selector.ts";

const TYPES = ["Ingress", "Egress"];
const PROTOCOLS = ["TCP", "UDP", "SCTP"];

interface RuleDirection {
  readonly at: string;
  /** The field of a rule that lists its peers. */
  readonly peersField: "from" | "to";
  readonly ports: readonly Given<NetworkPolicyPort>[];
  readonly peers: readonly Given<NetworkPolicyPeer>[];
}

/** Returns the ingress and egress rules in one common format. */
function ruleDirectionsOf({ spec = {} }: Given<NetworkPolicy>): readonly RuleDirection[] {
  const { ingress = [], egress = [] } = spec;
  return [
    ...ingress.map(({ ports = [], from = [] }, i) => ({
      at: `spec.ingress[${i}]`,
      peersField: "from" as const,
      ports,
      peers: from,
    })),
    ...egress.map(({ ports = [], to = [] }, i) => ({
      at: `spec.egress[${i}]`,
      peersField: "to" as const,
      ports,
      peers: to,
    })),
  ];
}

/** Validates a policy. IP ranges that `before` already contains are not checked again. */
export function validateNetworkPolicy(
  policy: Given<NetworkPolicy>,
  before: Given<NetworkPolicy> | undefined,
  errors: FieldErrors,
): void {
  const known = new Set(before ? ipBlocksOf(before).flatMap(({ block }) => rangesOf(block)) : []);
  validateSelector(policy.spec?.podSelector, "spec.podSelector", errors);
  for (const { at, ports, peers, peersField } of ruleDirectionsOf(policy)) {
    for (const [i, port] of ports.entries()) validatePolicyPort(port, `${at}.ports[${i}]`, errors);
    for (const [i, peer] of peers.entries())
      validatePeer(peer, `${at}.${peersField}[${i}]`, { known, errors });
  }
  const types = policy.spec?.policyTypes ?? [];
  if (types.length > TYPES.length) {
    const why = "may not specify more than two policyTypes";
    return errors.invalid("spec.policyTypes", types, why);
  }
  for (const [i, type] of types.entries())
    if (!TYPES.includes(type)) errors.notSupported(`spec.policyTypes[${i}]`, type, TYPES);
}

function validatePolicyPort(
  { protocol = "TCP", port, endPort }: Given<NetworkPolicyPort>,
  at: string,
  errors: FieldErrors,
): void {
  if (!PROTOCOLS.includes(protocol)) errors.notSupported(`${at}.protocol`, protocol, PROTOCOLS);
  const endError = (why: string): void => errors.invalid(`${at}.endPort`, endPort, why);
  if (port === undefined) {
    if (endPort !== undefined) endError("may not be specified when `port` is not specified");
    return;
  }
  validateTargetPort(port, `${at}.port`, errors);
  if (endPort === undefined) return;
  if (typeof port === "string") return endError("may not be specified when `port` is non-numeric");
  if (endPort < port) endError("must be greater than or equal to `port`");
  validatePort(endPort, `${at}.endPort`, errors);
}

interface PeerContext {
  readonly known: ReadonlySet<string>;
  readonly errors: FieldErrors;
}

function validatePeer(peer: Given<NetworkPolicyPeer>, at: string, context: PeerContext): void {
  const { podSelector, namespaceSelector, ipBlock } = peer;
  const { errors } = context;
  validateSelector(podSelector, `${at}.podSelector`, errors);
  validateSelector(namespaceSelector, `${at}.namespaceSelector`, errors);
  if (ipBlock) validateIpBlock(ipBlock, `${at}.ipBlock`, context);
  const isSelecting = podSelector !== undefined || namespaceSelector !== undefined;
  if (!isSelecting && !ipBlock) errors.required(at, "must specify a peer");
  if (isSelecting && ipBlock) errors.forbidden(at, "may not specify both ipBlock and another peer");
}

function validateIpBlock(
  { cidr, except = [] }: Given<IPBlock>,
  at: string,
  context: PeerContext,
): void {
  const { known, errors } = context;
  if (!cidr) return errors.required(`${at}.cidr`);
  const errorOf = (text: string) => (known.has(text) ? undefined : legacyRangeError(text));
  const error = errorOf(cidr);
  if (error !== undefined) errors.invalid(`${at}.cidr`, cidr, error);
  const range = parseRange(cidr);
  if (!range) return;
  for (const [i, text] of except.entries()) {
    const inner = parseRange(text);
    const place = `${at}.except[${i}]`;
    const innerError = errorOf(text);
    if (innerError !== undefined) errors.invalid(place, text, innerError);
    else if (!inner) continue;
    else if (!rangeHolds(range, inner.address) || range.prefix >= inner.prefix)
      errors.invalid(place, text, "must be a strict subset of `cidr`");
  }
}

function ipBlocksOf(
  policy: Given<NetworkPolicy>,
): { readonly at: string; readonly block: Given<IPBlock> }[] {
  return ruleDirectionsOf(policy).flatMap(({ at, peersField, peers }) =>
    peers.flatMap(({ ipBlock }, i) =>
      ipBlock ? { at: `${at}.${peersField}[${i}].ipBlock`, block: ipBlock } : [],
    ),
  );
}

function rangesOf({ cidr = "", except = [] }: Given<IPBlock>): readonly string[] {
  return [cidr, ...except];
}

/** Warns about IP ranges that some programs may read differently. */
export function networkPolicyWarnings(policy: Given<NetworkPolicy>): string[] {
  return ipBlocksOf(policy).flatMap(({ at, block: { cidr = "", except = [] } }) => [
    ...rangeWarnings(cidr, `${at}.cidr`),
    ...except.flatMap((text, i) => rangeWarnings(text, `${at}.except[${i}]`)),
  ]);
}
