/** Gives tests the scripts' kube-apiserver. Scripts have no declarations. */
import type { RequestOptions } from "node:https";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { repositoryRoot } from "./repository-root.ts";

export interface KubeApiServer {
  readonly url: string;
  readonly options: RequestOptions;
  readonly headers: Readonly<Record<string, string>>;
  start(options: {
    readonly binary: string;
    readonly endpoints: readonly string[];
    readonly flags?: readonly string[];
  }): Promise<void>;
  stop(signal?: NodeJS.Signals): Promise<void>;
}

/** The folder receives the server's keys and its log. */
export async function createKubeApiServer(folder: string): Promise<KubeApiServer> {
  const script = join(repositoryRoot(), "scripts/verify/compare/kube-apiserver.mjs");
  const loaded = (await import(pathToFileURL(script).href)) as {
    KubeApiServer: new (folder: string) => KubeApiServer;
  };
  return new loaded.KubeApiServer(folder);
}
