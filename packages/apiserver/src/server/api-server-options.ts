/** Options of an API server, and the dependencies of all its parts. */
import type { ServiceRangeTexts } from "@sagong/api";
import type { Clock, Logger, Random } from "@sagong/base";
import type { FlagTexts } from "@sagong/client/controller";
import type { KeyPair } from "@sagong/client/pki";
import type { EtcdClientOptions } from "@sagong/kv/client";
import type { Channel, Transport } from "@sagong/rpc";
import type { ApiServerAddOns } from "../admission/add-ons.ts";
import type { AdmissionSettings } from "../admission/admission-settings.ts";
import type { AuditSettings } from "../audit/open-audit.ts";
import type { AuthenticationOptions } from "../authentication/authentication-options.ts";
import type { AuthorizerSettings } from "../authorizers/authorizer-settings.ts";
import type { EncryptionSettings } from "../storage/encryption/reload-configuration.ts";
import type { KubernetesFormat } from "../storage/kubernetes-format.ts";
import type { InFlightLimits } from "./in-flight.ts";

export interface StartApiServerOptions {
  readonly addOns?: ApiServerAddOns | undefined;
  /** Store endpoints (`http://host:port`), or channels if the store is in this process. */
  readonly storeEndpoints?: readonly string[];
  readonly storeChannels?: readonly Channel[];
  /** For https endpoints: the CA of their certificates, and our client certificate. PEM. */
  readonly storeTls?: EtcdClientOptions["tls"];
  readonly pkiDir: string;
  /** Whether machines with a suitable token may join the control plane and get the keys in `pkiDir`. */
  readonly sharesKeys?: boolean | undefined;
  /** Reads the API server flags that such a machine inherits. They can change while the server runs. */
  readonly readSharedFlags?: (() => Promise<readonly string[] | undefined>) | undefined;
  /** Extra names and addresses for the server's certificate, for example a load balancer's. */
  readonly certSans?: readonly string[] | undefined;
  /**
   * CA file for verifying Kubernetes' kubelets, like kube-apiserver's
   * --kubelet-certificate-authority. Default: `kubelet-ca.crt` in `pkiDir`. Without this file, the
   * server also accepts self-signed kubelet certificates.
   */
  readonly kubeletCertificateAuthority?: string | undefined;
  /**
   * A file with additional metrics in Prometheus' text format. /metrics includes its contents. The
   * file may not exist yet.
   */
  readonly metricsFile?: string | undefined;
  /**
   * Returns the certificate for the HTTPS port, and the same object until the certificate changes.
   * Default: a certificate of the cluster's CA.
   */
  readonly servingCertificate?: (() => KeyPair) | undefined;
  /** Default: TLS 1.2. */
  readonly tlsMinVersion?: "TLSv1.2" | "TLSv1.3" | undefined;
  /** Path of the admin's kubeconfig, which the server writes. Undefined: no file is written. */
  readonly kubeconfig: string | undefined;
  /** Set for a server that stands in for kube-apiserver in a test suite. */
  readonly plain?: PlainSettings | undefined;
  readonly bindAddress: string;
  /**
   * The address at which other machines and pods reach this server. The `kubernetes` service points
   * to this address, and the server also listens on it. Default: `bindAddress`.
   */
  readonly advertiseAddress?: string | undefined;
  readonly securePort: number;
  /**
   * A second port for the same API. If another program has taken this port, the server runs without
   * it.
   */
  readonly extraSecurePort?: number | undefined;
  /**
   * The port of the gRPC object service, which components in other processes use. If undefined, the
   * service is disabled.
   */
  readonly objectPort?: number | undefined;
  /** Default: `bindAddress`. */
  readonly objectHost?: string | undefined;
  /** Interval between compactions of the store's history. Default: 5 minutes. 0: never compact. */
  readonly compactionIntervalMs?: number | undefined;
  /**
   * The retention time for past object states. Default: one day. With 0, only the store's own
   * history is available.
   */
  readonly historyMs?: number | undefined;
  readonly version: string;
  /** The flags that /flagz shows. Default: none. */
  readonly flags?: FlagTexts | undefined;
  /** API versions and resources to serve, in the format of kube-apiserver's --runtime-config. */
  readonly runtimeConfig?: string | undefined;
  /** The Kubernetes release whose APIs are served, such as `1.34`. Default: the newest. */
  readonly emulatedVersion?: string | undefined;
  /**
   * Ranges for service IPs and node ports, in the format of kube-apiserver's flags. The defaults
   * match kube-apiserver.
   */
  readonly serviceRanges?: ServiceRangeTexts | undefined;
  /** Authentication methods in addition to the cluster's own certificates and tokens. */
  readonly authentication?: AuthenticationOptions | undefined;
  /** Authorizers in their order. Default: Node and RBAC. */
  readonly authorization?: readonly AuthorizerSettings[] | undefined;
  /** File with the authorizers' settings. It is read again after every change. */
  readonly authorizationFile?: string | undefined;
  /** Admission plug-ins and their settings. Default: those of kube-apiserver. */
  readonly admission?: AdmissionSettings | undefined;
  /** Limits of concurrent requests. Default: those of kube-apiserver. */
  readonly limits?: InFlightLimits | undefined;
  /** Time limit of requests other than watches and streams. Default: one minute. */
  readonly requestTimeoutMs?: number | undefined;
  /** Whether flow schemas and priority levels determine the order of requests. Default: true. */
  readonly isFair?: boolean | undefined;
  /** Audit log. Default: none. */
  readonly audit?: AuditSettings | undefined;
  /** Encryption of stored objects. Default: none. */
  readonly encryption?: EncryptionSettings | undefined;
  /**
   * Stores objects in kube-apiserver's format, so that kube-apiserver could take over the data. The
   * default is Sagong's own, faster format.
   */
  readonly storageForm?: KubernetesFormat | undefined;
  /** Transport for gRPC and HTTP/2, to the store and to clients. Default: the built-in one. */
  readonly transport?: Transport | undefined;
}

/**
 * A plain server has only the kinds and the first objects of kube-apiserver. It has no storage
 * classes, no resource metrics, and no built-in kinds of the Gateway API or of volume snapshots.
 */
export interface PlainSettings {
  /** Whether the roles of Sagong's own components exist all the same. */
  readonly hasOwnRoles: boolean;
}

export interface StartApiServerDependencies {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}
