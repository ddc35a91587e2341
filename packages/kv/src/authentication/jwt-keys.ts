/** Reads the signing method and the key files given in `--auth-token=jwt,…`. */
import { createPrivateKey, createPublicKey, createSecretKey, type KeyObject } from "node:crypto";
import { readFile } from "node:fs/promises";
import { errorText } from "@sagong/base";
import type { JwtConfig } from "../config/auth-token.ts";

export interface JwtKeys {
  readonly method: string;
  /** Undefined on a member that only verifies tokens. */
  readonly signingKey: KeyObject | undefined;
  readonly verifyingKey: KeyObject;
  readonly ttlMs: number;
}

/** Rejects with an error that names the option. */
export async function readJwtKeys(config: JwtConfig): Promise<JwtKeys> {
  const { method, ttlMs, privateKeyFile, publicKeyFile } = config;
  const privateBytes = await read("priv-key", privateKeyFile);
  const publicBytes = await read("pub-key", publicKeyFile);
  if (method.startsWith("HS")) {
    if (!privateBytes) throw new Error(`--auth-token: ${method} needs priv-key, the shared secret`);
    const secret = createSecretKey(privateBytes);
    return { method, ttlMs, signingKey: secret, verifyingKey: secret };
  }
  const signingKey = privateBytes && parse("priv-key", () => createPrivateKey(privateBytes));
  const given = publicBytes && parse("pub-key", () => createPublicKey(publicBytes));
  const derived = signingKey && createPublicKey(signingKey);
  if (given && derived && !given.equals(derived)) {
    throw new Error("--auth-token: pub-key is not the public half of priv-key");
  }
  const verifyingKey = given ?? derived;
  if (!verifyingKey) throw new Error(`--auth-token: ${method} needs pub-key, priv-key or both`);
  return { method, ttlMs, signingKey, verifyingKey };
}

async function read(option: string, file: string | undefined): Promise<Buffer | undefined> {
  if (file === undefined) return undefined;
  return await readFile(file).catch((error: unknown) => {
    throw new Error(`--auth-token: cannot read ${option}: ${errorText(error)}`, { cause: error });
  });
}

function parse(option: string, key: () => KeyObject): KeyObject {
  try {
    return key();
  } catch (error) {
    throw new Error(`--auth-token: ${option} is not a PEM key: ${errorText(error)}`, {
      cause: error,
    });
  }
}
