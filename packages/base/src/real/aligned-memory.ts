/**
 * Memory that is aligned to the system's pages, as `O_DIRECT` requires for writes (open(2)). Node
 * allocates buffers at any address. A WebAssembly memory is mapped separately, and has 64 KiB pages
 * (WebAssembly JavaScript Interface, "Memory"). Each memory reserves several GiB of address space,
 * so only a few are created. Each is lent for one write and then reused.
 */

/** Size of a chunk that is lent. */
export const CHUNK_BYTES: number = 1024 * 1024;
/** Maximum number of chunks. A store uses one for its log and one for its blocks. */
const CHUNKS_MAX = 16;
const WASM_PAGE_BYTES = 65_536;

/** Every engine has this object, but the types of the language do not include it. */
declare const WebAssembly: {
  readonly Memory: new (size: { readonly initial: number; readonly maximum: number }) => {
    readonly buffer: ArrayBuffer;
  };
};

const idle: Uint8Array[] = [];
let chunks = 0;
let zeros: Uint8Array | undefined;

/**
 * Lends a chunk of `CHUNK_BYTES` with arbitrary content. Undefined if all are lent, or the process
 * has no address space left.
 */
export function borrowChunk(): Uint8Array | undefined {
  const chunk = idle.pop();
  if (chunk || chunks === CHUNKS_MAX) return chunk;
  const made = newChunk();
  if (made) chunks++;
  return made;
}

/** Returns a chunk from `borrowChunk`. The caller must not use it any more. */
export function returnChunk(chunk: Uint8Array): void {
  idle.push(chunk);
}

/**
 * A chunk of `CHUNK_BYTES` zeros. It takes no memory, because nobody may write to it. Undefined if
 * there is no address space left.
 */
export function alignedZeros(): Uint8Array | undefined {
  zeros ??= newChunk();
  return zeros;
}

function newChunk(): Uint8Array | undefined {
  const pages = CHUNK_BYTES / WASM_PAGE_BYTES;
  try {
    return new Uint8Array(new WebAssembly.Memory({ initial: pages, maximum: pages }).buffer);
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}
