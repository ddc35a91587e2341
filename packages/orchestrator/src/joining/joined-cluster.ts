/**
 * Files that a machine keeps in its data folder after joining a cluster. `kubeconfig` holds the
 * node's certificate. `serving.crt` and `serving.key` belong to the node's server.
 * `membership.json` holds the cluster's settings.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { errorText } from "@sagong/base";
import { replaceFile } from "@sagong/base/real";
import { type KeyPair, readPair } from "@sagong/client/pki";
import type { ClusterSettings } from "./cluster-settings.ts";
import { JoinError } from "./join-error.ts";

export interface JoinedCluster {
  readonly format: 1;
  readonly nodeName: string;
  /** The endpoint that was used for joining: host:port. */
  readonly endpoint: string;
  /** Address at which other machines reach the node. */
  readonly address: string;
  readonly settings: ClusterSettings;
  /** Changes with every join, so that a machine that was removed is recognized. Missing in older records. */
  readonly machineId?: string | undefined;
}

const RECORD = "membership.json";

export function kubeconfigOf(dataDir: string): string {
  return join(dataDir, "kubeconfig");
}

/** The list of all API servers, which the node's balancer keeps up to date. */
export function serversFileOf(dataDir: string): string {
  return join(dataDir, "servers.json");
}

/**
 * Returns undefined if this folder's machine has not joined a cluster. Throws `JoinError` if the
 * record is invalid.
 */
export function readJoinedCluster(dataDir: string): JoinedCluster | undefined {
  const path = join(dataDir, RECORD);
  if (!existsSync(path)) return undefined;
  try {
    const value = JSON.parse(readFileSync(path, "utf8")) as JoinedCluster; // The format is checked below.
    if (value.format === 1) return value;
    throw new Error("it was written by another version");
  } catch (error) {
    throw new JoinError(
      `Cannot read ${path}: ${errorText(error)}; join again with a token and another --data-dir`,
    );
  }
}

/** This file is written last, so if it exists, all the other files exist too. */
export function writeJoinedCluster(dataDir: string, membership: JoinedCluster): void {
  write(join(dataDir, RECORD), `${JSON.stringify(membership)}\n`);
}

/**
 * Creates the folder. Because it holds keys, the folder is closed to other users and ignored by
 * Git.
 */
export function prepareFolder(dataDir: string): void {
  mkdirSync(dataDir, { recursive: true, mode: 0o700 });
  if (!existsSync(join(dataDir, ".gitignore"))) writeFileSync(join(dataDir, ".gitignore"), "*\n");
}

export function readServingPair(dataDir: string): KeyPair | undefined {
  return readPair(dataDir, "serving");
}

/** The certificate is written last: if it exists, the key exists, too. */
export function writeServingPair(dataDir: string, { cert, key }: KeyPair): void {
  write(join(dataDir, "serving.key"), key);
  write(join(dataDir, "serving.crt"), cert);
}

function write(path: string, text: string): void {
  replaceFile(path, text, 0o600);
}
