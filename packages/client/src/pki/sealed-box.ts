/**
 * Encrypts a text for one recipient: X25519 with an ephemeral key per message, HKDF-SHA256,
 * AES-256-GCM. Programs that forward or log the message cannot read it.
 */
import {
  createCipheriv,
  createDecipheriv,
  createPublicKey,
  diffieHellman,
  generateKeyPairSync,
  hkdfSync,
  type KeyObject,
  randomBytes,
} from "node:crypto";

/** An encrypted message. All fields are base64. */
export interface SealedBox {
  /** The sender's ephemeral public key (SPKI). */
  readonly publicKey: string;
  readonly nonce: string;
  /** Encrypted text with the authentication tag at its end. */
  readonly content: string;
}

export interface BoxRecipient {
  /** Public key for the sender: SPKI in base64. */
  readonly publicKey: string;
  /** Throws if the message is for another recipient or was changed. */
  open(letter: SealedBox): string;
}

const CIPHER = "aes-256-gcm";
const KEY_BYTES = 32;
const NONCE_BYTES = 12;
const TAG_BYTES = 16;
const PURPOSE = "sagong sealed letter";

export function createBoxRecipient(): BoxRecipient {
  const { publicKey, privateKey } = generateKeyPairSync("x25519");
  return {
    publicKey: encodePublicKey(publicKey),
    open: ({ publicKey: writer, nonce, content }) => {
      const key = sharedKey(privateKey, decodePublicKey(writer));
      const bytes = Buffer.from(content, "base64");
      const decipher = createDecipheriv(CIPHER, key, Buffer.from(nonce, "base64"));
      decipher.setAuthTag(bytes.subarray(-TAG_BYTES));
      return Buffer.concat([
        decipher.update(bytes.subarray(0, -TAG_BYTES)),
        decipher.final(),
      ]).toString("utf8");
    },
  };
}

/** `reader` is the recipient's public key. Throws if it is invalid. */
export function sealBox(text: string, reader: string): SealedBox {
  const { publicKey, privateKey } = generateKeyPairSync("x25519");
  const nonce = randomBytes(NONCE_BYTES);
  const cipher = createCipheriv(CIPHER, sharedKey(privateKey, decodePublicKey(reader)), nonce);
  const content = Buffer.concat([cipher.update(text, "utf8"), cipher.final(), cipher.getAuthTag()]);
  return {
    publicKey: encodePublicKey(publicKey),
    nonce: nonce.toString("base64"),
    content: content.toString("base64"),
  };
}

function sharedKey(own: KeyObject, others: KeyObject): Buffer {
  const secret = diffieHellman({ privateKey: own, publicKey: others });
  return Buffer.from(hkdfSync("sha256", secret, Buffer.alloc(0), PURPOSE, KEY_BYTES));
}

function encodePublicKey(key: KeyObject): string {
  return key.export({ type: "spki", format: "der" }).toString("base64");
}

function decodePublicKey(text: string): KeyObject {
  const key = createPublicKey({ key: Buffer.from(text, "base64"), type: "spki", format: "der" });
  if (key.asymmetricKeyType === "x25519") return key;
  throw new Error(`the key is of type ${key.asymmetricKeyType}, expected x25519`);
}
