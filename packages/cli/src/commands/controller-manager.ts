/** `sagong controller-manager`: the control loops, on any Kubernetes API server. */
import { createPrivateKey, X509Certificate } from "node:crypto";
import { controllerAddOns } from "@sagong/addons/controllers";
import type { Command } from "@sagong/base/terminal";
import type { ConnectedClient } from "@sagong/client";
import type { KeyPair } from "@sagong/client/pki";
import {
  AddressPool,
  CERTIFICATE_LIFETIME_MS,
  type ControllerManagerOptions,
  NODE_LIFECYCLE_DEFAULTS,
  NODE_MASK_SIZES,
  NodeRanges,
  startControllerManager,
} from "@sagong/controllers";
import { startNotifications } from "@sagong/insight/notify";
import type { Command as Program } from "commander";
import {
  parseDecimal,
  parseDurationFlag,
  readPemFile,
  checkPemPath,
  parseFraction,
  parseWholeNumber,
  parseCommaList,
} from "../command-line.ts";
import { controlLoopCommand } from "../daemon/api-client-daemon.ts";

/** Flag names of kube-controller-manager. */
interface Flags {
  readonly identity: string;
  readonly nodeMonitorPeriod: number;
  readonly nodeMonitorGracePeriod: number;
  readonly nodeEvictionRate: number;
  readonly secondaryNodeEvictionRate: number;
  readonly largeClusterSizeThreshold: number;
  readonly unhealthyZoneThreshold: number;
  readonly allocateNodeCidrs: boolean;
  readonly clusterCidr?: readonly string[];
  readonly serviceClusterIpRange?: readonly string[];
  readonly nodeCidrMaskSize?: number;
  readonly nodeCidrMaskSizeIpv4?: number;
  readonly nodeCidrMaskSizeIpv6?: number;
  readonly loadBalancerPool?: readonly string[];
  readonly rootCaFile?: string;
  readonly clusterSigningCertFile?: string;
  readonly clusterSigningKeyFile?: string;
  readonly clusterSigningDuration: number;
  readonly serviceAccountPrivateKeyFile?: string;
}

export const controllerManagerCommand: Command = (args, io) =>
  controlLoopCommand<Flags>(
    {
      name: "controller-manager",
      description:
        "Run the controllers: deployments, replica sets, endpoint slices, namespaces, garbage collection, nodes, service accounts.",
      declare: declareFlags,
      start: (flags, { config, currentCertificate, ...dependencies }) => {
        const caOfServer = (): string | undefined => currentCertificate?.().ca ?? config.caData;
        const openNodeClient = currentCertificate && nodeClientOf(currentCertificate);
        const manager = startControllerManager(
          {
            ...optionsOf(flags, caOfServer),
            openNodeClient,
            addOns: controllerAddOns({ hasIngress: true }),
          },
          dependencies,
        );
        const notifications = startNotifications(flags.identity, {
          ...dependencies,
          config,
          currentCertificate,
        });
        return {
          close: async () => {
            await Promise.all([notifications.close(), manager.close()]);
          },
        };
      },
    },
    args,
    io,
  );

function declareFlags(program: Program): Program {
  const { monitorMs, graceMs, evictionRates } = NODE_LIFECYCLE_DEFAULTS;
  return program
    .option(
      "--node-monitor-period <duration>",
      "interval between checks of the nodes",
      parseDurationFlag,
      monitorMs,
    )
    .option(
      "--node-monitor-grace-period <duration>",
      "how long a node may be silent before it is marked unhealthy",
      parseDurationFlag,
      graceMs,
    )
    .option(
      "--node-eviction-rate <number>",
      "number of unhealthy nodes per second and zone from which pods are evicted",
      parseDecimal,
      evictionRates.ratePerSecond,
    )
    .option(
      "--secondary-node-eviction-rate <number>",
      "the same rate for large unhealthy zones; in small unhealthy zones no pods are evicted",
      parseDecimal,
      evictionRates.secondaryRatePerSecond,
    )
    .option(
      "--large-cluster-size-threshold <n>",
      "number of nodes above which a zone is large",
      parseWholeNumber,
      evictionRates.largeZoneNodes,
    )
    .option(
      "--unhealthy-zone-threshold <share>",
      "fraction of unhealthy nodes at which a zone is unhealthy",
      parseFraction,
      evictionRates.disruptedShare,
    )
    .option("--allocate-node-cidrs", "assign a range of pod addresses to each node", false)
    .option(
      "--cluster-cidr <cidrs>",
      "address range for pods, or one range per IP family, comma-separated",
      parseCommaList,
    )
    .option(
      "--service-cluster-ip-range <cidrs>",
      "address range for services; nodes do not get pod addresses from it",
      parseCommaList,
    )
    .option(
      "--node-cidr-mask-size <n>",
      "prefix length of a node's pod range in a cluster with one IP family (default: 24; 64 for IPv6)",
      parseWholeNumber,
    )
    .option(
      "--node-cidr-mask-size-ipv4 <n>",
      "prefix length of a node's IPv4 range in a dual-stack cluster",
      parseWholeNumber,
    )
    .option(
      "--node-cidr-mask-size-ipv6 <n>",
      "prefix length of a node's IPv6 range in a dual-stack cluster",
      parseWholeNumber,
    )
    .option(
      "--load-balancer-pool <cidrs>",
      "address range for services of type LoadBalancer, or one range per IP family (default: they get no address)",
      parseCommaList,
    )
    .option(
      "--root-ca-file <file>",
      "certificate authority of the API server, which is published in every namespace (default: that of the kubeconfig)",
      checkPemPath,
    )
    .option(
      "--cluster-signing-cert-file <file>",
      "certificate authority that signs certificate signing requests (default: none are signed)",
      checkPemPath,
    )
    .option(
      "--cluster-signing-key-file <file>",
      "private key of that authority, ECDSA or RSA",
      checkPemPath,
    )
    .option(
      "--cluster-signing-duration <duration>",
      "maximum lifetime of signed certificates",
      parseDurationFlag,
      CERTIFICATE_LIFETIME_MS,
    )
    .option(
      "--service-account-private-key-file <file>",
      "private key that signs the tokens of service account secrets (default: secrets get no tokens)",
      readPemFile,
    );
}

/** The current client certificate for requests to nodes. Undefined if the kubeconfig has no CA. */
function nodeClientOf(
  current: NonNullable<ConnectedClient["currentCertificate"]>,
): ControllerManagerOptions["openNodeClient"] {
  const { ca: first } = current();
  if (first === undefined) return undefined;
  return () => {
    const { ca = first, ...pair } = current();
    return Promise.resolve({ ca, ...pair });
  };
}

function optionsOf(flags: Flags, caOfServer: () => string | undefined): ControllerManagerOptions {
  const { serviceAccountPrivateKeyFile: tokenKey } = flags;
  const key = tokenKey === undefined ? undefined : createPrivateKey(tokenKey);
  const { rootCaFile } = flags;
  return {
    identity: flags.identity,
    nodeRanges: nodeRangesOf(flags),
    loadBalancerPool: loadBalancerPoolOf(flags),
    rootCa: rootCaFile === undefined ? caOfServer : () => readPemFile(rootCaFile),
    signing: signingOptionsOf(flags),
    openTokenKey: key && (() => key),
    nodeLifecycle: {
      monitorMs: flags.nodeMonitorPeriod,
      graceMs: flags.nodeMonitorGracePeriod,
      evictionRates: {
        ratePerSecond: flags.nodeEvictionRate,
        secondaryRatePerSecond: flags.secondaryNodeEvictionRate,
        largeZoneNodes: flags.largeClusterSizeThreshold,
        disruptedShare: flags.unhealthyZoneThreshold,
      },
    },
  };
}

/**
 * Parses the nodes' pod ranges. Throws in the same cases as kube-controller-manager: the
 * single-stack and dual-stack flags exclude each other.
 */
function nodeRangesOf(flags: Flags): ControllerManagerOptions["nodeRanges"] {
  if (!flags.allocateNodeCidrs) return undefined;
  const { clusterCidr: clusterCidrs = [], nodeCidrMaskSize: size } = flags;
  const { nodeCidrMaskSizeIpv4: v4, nodeCidrMaskSizeIpv6: v6 } = flags;
  if (clusterCidrs.length === 0) {
    throw new Error(
      "--allocate-node-cidrs: expected --cluster-cidr as well, such as 10.244.0.0/16",
    );
  }
  if (size !== undefined && (clusterCidrs.length > 1 || v4 !== undefined || v6 !== undefined)) {
    throw new Error(
      `--node-cidr-mask-size ${size}: expected --node-cidr-mask-size-ipv4 and -ipv6 instead for two IP families; it cannot be combined with them`,
    );
  }
  const maskSizes = {
    IPv4: v4 ?? size ?? NODE_MASK_SIZES.IPv4,
    IPv6: v6 ?? size ?? NODE_MASK_SIZES.IPv6,
  };
  const settings = { clusterCidrs, maskSizes, serviceCidrs: flags.serviceClusterIpRange };
  new NodeRanges(settings); // Reports invalid ranges at the start, instead of after the election as leader.
  return settings;
}

/** Reports an invalid pool at startup, instead of after the leader election. */
function loadBalancerPoolOf({ loadBalancerPool: pool }: Flags): readonly string[] | undefined {
  if (pool) new AddressPool(pool);
  return pool;
}

/**
 * Reads the files for each signature, because the authority may be renewed. Throws if certificate
 * and key do not belong together.
 */
function signingOptionsOf(flags: Flags): ControllerManagerOptions["signing"] {
  const {
    clusterSigningCertFile: certFile,
    clusterSigningKeyFile: keyFile,
    clusterSigningDuration: lifetimeMs,
  } = flags;
  if (certFile === undefined && keyFile === undefined) return undefined;
  if (certFile !== undefined && keyFile !== undefined) {
    const authority = (): KeyPair => ({ cert: readPemFile(certFile), key: readPemFile(keyFile) });
    const { cert, key } = authority();
    if (new X509Certificate(cert).checkPrivateKey(createPrivateKey(key)))
      return { authority, lifetimeMs };
  }
  throw new Error(
    "--cluster-signing-cert-file and --cluster-signing-key-file: expected a certificate and its key",
  );
}
