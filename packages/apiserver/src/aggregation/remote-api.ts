/**
 * An APIService that another server provides, with the data needed to send requests to that server.
 * Pure.
 */
import type { Stored } from "@sagong/api";
import type { APIService } from "@sagong/api/gen/apiregistration-v1";
import type { ServicePort } from "../webhook/service-agent.ts";

export interface RemoteApi {
  /** The name in the form `version.group`. */
  readonly name: string;
  readonly group: string;
  readonly version: string;
  readonly service: ServicePort;
  readonly tls: {
    /** CA in PEM. Default: the system's CAs. */
    readonly ca?: string;
    readonly rejectUnauthorized: boolean;
  };
  /** Comes from the APIService's condition, which all API servers in the cluster share. */
  readonly isAvailable: boolean;
}

const SERVICE_PORT = 443;

/** Undefined if this server provides the API itself. */
export function remoteApiOf({ metadata, spec, status }: Stored<APIService>): RemoteApi | undefined {
  const { group = "", version = "", service, caBundle, insecureSkipTLSVerify } = spec ?? {};
  // The core group cannot be provided by another server.
  if (!service || group === "") return undefined;
  const { namespace = "", name = "", port = SERVICE_PORT } = service;
  const ca = caBundle ? { ca: Buffer.from(caBundle, "base64").toString("utf8") } : {};
  return {
    name: metadata.name,
    group,
    version,
    service: { namespace, name, port },
    tls: { ...ca, rejectUnauthorized: insecureSkipTLSVerify !== true },
    isAvailable: status?.conditions?.some(isAvailable) ?? false,
  };
}

function isAvailable(condition: { readonly type: string; readonly status: string }): boolean {
  return condition.type === "Available" && condition.status === "True";
}
