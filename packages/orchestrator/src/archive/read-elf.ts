/**
 * Reads the processor and the libraries of a Linux program (elf(5)). Unlike `ldd`, it also reads
 * programs for other processors.
 */

/** The first bytes of a 64-bit, little-endian program. */
const MAGIC = Buffer.from("\u007FELF\u0002\u0001", "latin1");
/** `e_machine` → the name in `process.arch`. */
const PROCESSORS = new Map([
  [62, "x64"],
  [183, "arm64"],
]);
const [PT_LOAD, PT_DYNAMIC] = [1, 2];
const [DT_NEEDED, DT_STRTAB] = [1, 5];
const DYNAMIC_ENTRY_BYTES = 16;

/** Returns undefined if the file is not a Linux program for x64 or arm64. */
export function readElf(
  file: Buffer,
): { readonly arch: string; readonly libraries: readonly string[] } | undefined {
  if (!file.subarray(0, MAGIC.length).equals(MAGIC)) return undefined;
  const arch = PROCESSORS.get(file.readUInt16LE(18));
  if (arch === undefined) return undefined;
  const word = (at: number): number => Number(file.readBigUInt64LE(at));
  const segments = Array.from({ length: file.readUInt16LE(56) }, (_, index) => {
    const at = word(32) + index * file.readUInt16LE(54);
    const type = file.readUInt32LE(at);
    return { type, offset: word(at + 8), address: word(at + 16), bytes: word(at + 32) };
  });
  const dynamic = segments.find(({ type }) => type === PT_DYNAMIC);
  if (!dynamic) return { arch, libraries: [] };
  const entries = Array.from({ length: dynamic.bytes / DYNAMIC_ENTRY_BYTES }, (_, index) => {
    const at = dynamic.offset + index * DYNAMIC_ENTRY_BYTES;
    return { tag: word(at), value: word(at + 8) };
  });
  const names = entries.find(({ tag }) => tag === DT_STRTAB)?.value ?? -1;
  const loaded = segments.find(
    ({ type, address, bytes }) => type === PT_LOAD && names >= address && names < address + bytes,
  );
  if (!loaded) return undefined;
  const libraries = entries
    .filter(({ tag }) => tag === DT_NEEDED)
    .map(({ value }) => names - loaded.address + loaded.offset + value)
    .map((start) => file.toString("utf8", start, file.indexOf(0, start)));
  return { arch, libraries };
}
