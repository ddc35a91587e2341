/** The messages between the `sagong` outside the container and the `sagong` inside it. */

/** Answer of `access`. Certificates and keys are in PEM format. */
export interface ClusterAccess {
  readonly members: number;
  readonly ca: string;
  readonly pair: { readonly cert: string; readonly key: string };
  /** Files of the store's administrator, by name. */
  readonly storeFiles: Readonly<Record<string, string>>;
  /** Whether the cluster has `--host-processes=never`. Containers of 0.3.0 do not say. */
  readonly forbidsHostProcesses?: boolean;
  /** Value of `RELAY_KEY`. */
  readonly relayKey?: string | undefined;
}
