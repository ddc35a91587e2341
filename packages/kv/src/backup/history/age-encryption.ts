/** Encrypts a backup's files in the format of age (https://age-encryption.org/v1). */
import { errorText } from "@sagong/base";
import type { BackupStorage, Chunks } from "./backup-storage.ts";

/**
 * Returns a storage that encrypts each file for all `recipients`, and adds `.age` to its name.
 * Rejects if a key is invalid, or if a bucket would get files that are not encrypted.
 */
export async function encryptedFor(
  recipients: readonly string[],
  storage: BackupStorage,
): Promise<BackupStorage> {
  if (recipients.length === 0) {
    if (storage.folder !== undefined) return storage;
    throw new Error(
      `a backup to ${storage.location} is always encrypted: give a public key with --recipient; "age-keygen -o backup.key" makes one`,
    );
  }
  const { Encrypter } = await import("age-encryption");
  const encrypter = new Encrypter();
  for (const recipient of recipients) {
    try {
      encrypter.addRecipient(recipient);
    } catch (error) {
      const shown = /AGE-SECRET-KEY/i.test(recipient) ? "a secret key" : `"${recipient}"`;
      const expected = 'expected a public key (age1…), as "age-keygen -y FILE" prints it';
      throw new Error(`--recipient is ${shown}, ${expected}`, { cause: error });
    }
  }
  await encrypter.encrypt(""); // Rejects keys that cannot be combined.
  return {
    ...storage,
    write: async (name, content, signal) =>
      storage.write(`${name}.age`, await encrypter.encrypt(ReadableStream.from(content)), signal),
  };
}

/** `identities` is the text of a file of `age-keygen`. */
export async function* decrypt(identities: string | undefined, content: Chunks): Chunks {
  if (identities === undefined) {
    throw new Error("it is encrypted; give the file with the secret key as --identity");
  }
  const { Decrypter } = await import("age-encryption");
  const decrypter = new Decrypter();
  const keys = identities.match(/^AGE-SECRET-KEY-\S+/gm) ?? [];
  try {
    for (const key of keys) decrypter.addIdentity(key);
  } catch {
    keys.length = 0; // The library's error would show the key.
  }
  if (keys.length === 0) {
    throw new Error('--identity has no valid secret key, expected a file of "age-keygen"');
  }
  let readError: unknown;
  const source = async function* (): Chunks {
    try {
      yield* content;
    } catch (error) {
      readError = error;
      throw error;
    }
  };
  let cause = "it is not for the key in --identity, or was altered";
  try {
    const plain = await decrypter.decrypt(ReadableStream.from(source()));
    cause = "it was altered";
    yield* plain;
  } catch (error) {
    throw readError ?? new Error(`${cause} (${errorText(error)})`);
  }
}
