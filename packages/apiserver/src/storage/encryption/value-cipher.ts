/**
 * Ciphers for stored values, compatible with Kubernetes byte for byte (apiserver,
 * pkg/storage/value/encrypt), so that both servers can read each other's data.
 */
import { createCipheriv, createDecipheriv, randomBytes } from "node:crypto";

export interface ValueCipher {
  /**
   * Encrypts a value. `place` is the value's store key. If the cipher supports it, the value can be
   * decrypted only for the same `place`.
   */
  seal(plain: Uint8Array, place: string): Uint8Array;
  /**
   * Throws if the value was changed, or was encrypted with another secret or for another `place`.
   */
  open(sealed: Uint8Array, place: string): Uint8Array;
}

const GCM_NONCE_BYTES = 12;
const GCM_TAG_BYTES = 16;
const CBC_BLOCK_BYTES = 16;
const SECRETBOX_NONCE_BYTES = 24;

export function aesGcm(secret: Uint8Array): ValueCipher {
  const name = `aes-${secret.length * 8}-gcm` as "aes-256-gcm"; // The configuration only accepts three key lengths.
  return {
    seal: (plain, place) => {
      const nonce = randomBytes(GCM_NONCE_BYTES);
      const cipher = createCipheriv(name, secret, nonce).setAAD(Buffer.from(place));
      return Buffer.concat([nonce, cipher.update(plain), cipher.final(), cipher.getAuthTag()]);
    },
    open: (sealed, place) => {
      if (sealed.length < GCM_NONCE_BYTES + GCM_TAG_BYTES) throw tooShortError();
      const nonce = sealed.subarray(0, GCM_NONCE_BYTES);
      const tagAt = sealed.length - GCM_TAG_BYTES;
      const decipher = createDecipheriv(name, secret, nonce, { authTagLength: GCM_TAG_BYTES })
        .setAAD(Buffer.from(place))
        .setAuthTag(sealed.subarray(tagAt));
      const plain = decipher.update(sealed.subarray(GCM_NONCE_BYTES, tagAt));
      return Buffer.concat([plain, decipher.final()]);
    },
  };
}

/** AES-CBC does not protect against changes, nor against moving a value to another key. */
export function aesCbc(secret: Uint8Array): ValueCipher {
  const name = `aes-${secret.length * 8}-cbc`;
  return {
    seal: (plain) => {
      const start = randomBytes(CBC_BLOCK_BYTES);
      const cipher = createCipheriv(name, secret, start);
      return Buffer.concat([start, cipher.update(plain), cipher.final()]);
    },
    open: (sealed) => {
      if (sealed.length < 2 * CBC_BLOCK_BYTES) throw tooShortError();
      const decipher = createDecipheriv(name, secret, sealed.subarray(0, CBC_BLOCK_BYTES));
      return Buffer.concat([decipher.update(sealed.subarray(CBC_BLOCK_BYTES)), decipher.final()]);
    },
  };
}

/** XSalsa20 with Poly1305, which Node.js does not provide. */
export async function createSecretboxCipher(secret: Uint8Array): Promise<ValueCipher> {
  const { xsalsa20poly1305 } = await import("@noble/ciphers/salsa.js");
  return {
    seal: (plain) => {
      const nonce = randomBytes(SECRETBOX_NONCE_BYTES);
      return Buffer.concat([nonce, xsalsa20poly1305(secret, nonce).encrypt(plain)]);
    },
    open: (sealed) => {
      if (sealed.length < SECRETBOX_NONCE_BYTES) throw tooShortError();
      const nonce = sealed.subarray(0, SECRETBOX_NONCE_BYTES);
      return xsalsa20poly1305(secret, nonce).decrypt(sealed.subarray(SECRETBOX_NONCE_BYTES));
    },
  };
}

function tooShortError(): Error {
  return new Error("the stored data was shorter than the required size");
}
