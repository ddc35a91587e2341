/** Generators for config maps, secrets and other small objects. */
import { isUtf8 } from "node:buffer";
import { CommandError } from "@sagong/client/session";
import { collectCommaSeparated, collectUnsplit, option } from "../../session/kubectl-flags.ts";
import { type Generator, objectOf } from "./generator.ts";
import { parseKeyValues } from "./key-values.ts";
import { type DataFlags, readData, readFile } from "./read-data.ts";

const DATA_OPTIONS = [
  option(
    "--from-literal <pair>",
    "key and value, such as color=blue; may be repeated",
    collectUnsplit,
  ),
  option(
    "--from-file <path>",
    "file, KEY=FILE, or folder of which all files are read; may be repeated",
    collectCommaSeparated,
  ),
  option("--from-env-file <path>", "file with lines of KEY=value", collectCommaSeparated),
];

export const CONFIG_MAP: Generator<DataFlags> = {
  name: "configmap",
  aliases: ["cm"],
  about: "a config map from values, files and folders",
  usage: "[--from-literal=KEY=VALUE] [--from-file=[KEY=]PATH] [--from-env-file=PATH]",
  example: "sagong create configmap settings --from-literal=color=blue --from-file=app.conf",
  options: DATA_OPTIONS,
  make: ({ name, flags, env }) => {
    const entries = [...readData({ flags, env, of: `ConfigMap "${name}"` })];
    const [texts, others] = [true, false].map((wanted) =>
      entries.filter(([, bytes]) => isUtf8(bytes) === wanted),
    );
    const data = texts?.map(([key, bytes]) => [key, Buffer.from(bytes).toString("utf8")] as const);
    return objectOf("v1", "ConfigMap", {
      name,
      data: mapOf(data),
      binaryData: mapOf(others?.map(toBase64Entry)),
    });
  },
};

export const SECRET: Generator<DataFlags & { readonly type?: string }> = {
  name: "secret generic",
  about: "a secret from values, files and folders",
  usage: "[--from-literal=KEY=VALUE] [--from-file=[KEY=]PATH] [--from-env-file=PATH]",
  example: "sagong create secret generic login --from-literal=password=s3cret",
  options: [...DATA_OPTIONS, option("--type <type>", "type of the secret")],
  make: ({ name, flags, env }) => {
    const data = readData({ flags, env, of: `Secret "${name}"` });
    return objectOf("v1", "Secret", {
      name,
      data: mapOf([...data].map(toBase64Entry)),
      type: flags.type,
    });
  },
};

export const TLS_SECRET: Generator<{ readonly cert?: string; readonly key?: string }> = {
  name: "secret tls",
  about: "a secret with a certificate and its private key",
  usage: "--cert=FILE --key=FILE",
  example: "sagong create secret tls web --cert=web.crt --key=web.key",
  options: [
    option("--cert <file>", "file with the certificate, in PEM format"),
    option("--key <file>", "file with the private key, in PEM format"),
  ],
  make: ({ name, flags: { cert, key } }) => {
    if (cert === undefined || key === undefined)
      throw new CommandError("key and cert must be specified");
    const data = [
      toBase64Entry(["tls.crt", readPemFile(cert)]),
      toBase64Entry(["tls.key", readPemFile(key)]),
    ];
    return objectOf("v1", "Secret", { name, data: mapOf(data), type: "kubernetes.io/tls" });
  },
};

interface RegistryFlags {
  readonly dockerServer: string;
  readonly dockerUsername?: string;
  readonly dockerPassword?: string;
  readonly dockerEmail?: string;
}

export const REGISTRY_SECRET: Generator<RegistryFlags> = {
  name: "secret docker-registry",
  about: "a secret with the login for an image registry",
  usage: "--docker-username=NAME --docker-password=WORD",
  example:
    "sagong create secret docker-registry images --docker-server=registry.example.com --docker-username=me --docker-password=s3cret",
  options: [
    option("--docker-server <host>", "host of the registry", "https://index.docker.io/v1/"),
    option("--docker-username <name>", "user name for the registry"),
    option("--docker-password <word>", "password for the registry"),
    option("--docker-email <address>", "email address of the user"),
  ],
  make: ({ name, flags }) => {
    const { dockerServer, dockerUsername: username, dockerPassword: password } = flags;
    if (username === undefined || password === undefined)
      throw new CommandError(
        "either --from-file or the combination of --docker-username, --docker-password and --docker-server is required",
      );
    const auth = Buffer.from(`${username}:${password}`).toString("base64");
    const login = { username, password, email: flags.dockerEmail, auth };
    const text = JSON.stringify({ auths: { [dockerServer]: login } });
    const data = mapOf([toBase64Entry([".dockerconfigjson", Buffer.from(text)])]);
    return objectOf("v1", "Secret", { name, data, type: "kubernetes.io/dockerconfigjson" });
  },
};

export const NAMESPACE: Generator = {
  name: "namespace",
  aliases: ["ns"],
  about: "a namespace",
  usage: "",
  example: "sagong create namespace staging",
  make: ({ name }) => objectOf("v1", "Namespace", { name }),
};

export const SERVICE_ACCOUNT: Generator = {
  name: "serviceaccount",
  aliases: ["sa"],
  about: "a service account: the identity of pods at the API server",
  usage: "",
  example: "sagong create serviceaccount builder",
  make: ({ name }) => objectOf("v1", "ServiceAccount", { name }),
};

interface QuotaFlags {
  readonly hard?: string;
  readonly scopes?: readonly string[];
}

export const QUOTA: Generator<QuotaFlags> = {
  name: "quota",
  aliases: ["resourcequota"],
  about: "a quota: limits for the resources of a namespace",
  usage: "[--hard=RESOURCE=AMOUNT,…] [--scopes=SCOPE,…]",
  example: "sagong create quota small --hard=cpu=1,memory=1Gi,pods=10",
  options: [
    option("--hard <amounts>", "maximum amount of each resource: cpu=1,pods=10"),
    option(
      "--scopes <names>",
      "scopes that select the counted pods, such as BestEffort or NotTerminating",
      collectCommaSeparated,
    ),
  ],
  make: ({ name, flags: { hard = "", scopes } }) =>
    objectOf("v1", "ResourceQuota", {
      name,
      spec: {
        ...(hard === "" ? {} : { hard: parseKeyValues(hard, "--hard") }),
        ...(scopes ? { scopes } : {}),
      },
    }),
};

function toBase64Entry([key, bytes]: readonly [string, Uint8Array]): readonly [string, string] {
  return [key, Buffer.from(bytes).toString("base64")];
}

function mapOf(
  entries: readonly (readonly [string, string])[] = [],
): Readonly<Record<string, string>> | undefined {
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

function readPemFile(path: string): Uint8Array {
  const bytes = readFile(path);
  if (Buffer.from(bytes).includes("-----BEGIN ")) return bytes;
  throw new CommandError(`${path}: expected PEM data (-----BEGIN …), found none`);
}
