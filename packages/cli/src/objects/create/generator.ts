/** Interface of the generators for `sagong create KIND NAME`. */
import type { KubeObject } from "@sagong/api";
import type { Io } from "@sagong/base/terminal";
import type { ResourceMap } from "@sagong/client/objects";
import type { Option } from "commander";

export interface Generator<F = never> {
  /** Words after `create`: `configmap`, `secret generic`. */
  readonly name: string;
  /** Alternative names. */
  readonly aliases?: readonly string[];
  readonly about: string;
  /** Usage after the object's name. */
  readonly usage: string;
  readonly example: string;
  readonly options?: readonly Option[];
  /** Creates the object. Throws `CommandError` if the command line is invalid. */
  make(given: GeneratorInput<F>): KubeObject | Promise<KubeObject>;
}

export interface GeneratorInput<F> {
  readonly name: string;
  readonly flags: F;
  /** The container's command: the words after `--`. */
  readonly command: readonly string[];
  readonly resources: ResourceMap;
  /** Reads an existing object, for example `cronjob/report`. */
  readonly read: (target: string) => Promise<KubeObject>;
  readonly env: Io["env"];
}

/** An object with fields that the compiler does not check. The server validates them against its schema. */
export function objectOf(
  apiVersion: string,
  kind: string,
  { name, labels, annotations, ...fields }: ObjectFields,
): KubeObject {
  const metadata = { name, ...(labels ? { labels } : {}), ...(annotations ? { annotations } : {}) };
  const present = Object.entries(fields).filter(([, value]) => value !== undefined);
  return { apiVersion, kind, metadata, ...Object.fromEntries(present) };
}

interface ObjectFields {
  readonly name: string;
  readonly labels?: Readonly<Record<string, string>> | undefined;
  readonly annotations?: Readonly<Record<string, string>> | undefined;
  readonly [field: string]: unknown;
}
