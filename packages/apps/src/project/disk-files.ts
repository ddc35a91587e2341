/** Reads the files that an imported file refers to, from this machine's disk. */
import { isUtf8 } from "node:buffer";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { errorText } from "@sagong/base";
import { homeFolder, IS_LINUX } from "@sagong/base/real";
import { CREDENTIAL_FOLDERS } from "@sagong/base/terminal";
import { decodeManifest, ObjectError } from "@sagong/client/objects";
import { ImportError, parseSourceDocuments, type SourceFiles } from "@sagong/compose";

/** Maximum size of a source file. Larger files are not written by people. */
const MAX_SOURCE_BYTES = 8 * 1024 * 1024;
/** Maximum size of a data file, which is the limit of a Kubernetes object. */
const MAX_DATA_BYTES = 1024 * 1024;

/** `stdin` is the content of the file `-`. */
export function diskFiles(stdin: Uint8Array | undefined): SourceFiles {
  const read = (path: string): Uint8Array => {
    if (path === STDIN && stdin) return stdin;
    try {
      const { size } = statSync(path);
      if (size > MAX_SOURCE_BYTES)
        throw new ImportError(`it is larger than ${MAX_SOURCE_BYTES} bytes`);
      return readFileSync(path);
    } catch (error) {
      throw new ImportError(`cannot read ${path}: ${errorText(error)}`);
    }
  };
  const decode = (bytes: Uint8Array, path: string): string => {
    try {
      return decodeManifest(bytes, path);
    } catch (error) {
      throw error instanceof ObjectError ? new ImportError(error.message) : error;
    }
  };
  return {
    resolve: (folder, path) =>
      /^~(?:$|[\\/])/.test(path) ? join(homeFolder(), path.slice(1)) : resolve(folder, path),
    folderOf: (path) => resolve(path === STDIN ? "." : dirname(path)),
    text: (path) => decode(withReadableComments(read(path)), path),
    documents: (path) => parseSourceDocuments(decode(read(path), path), path),
    kindOf: (path) => {
      const found = statSync(path, { throwIfNoEntry: false });
      if (!found) return undefined;
      return found.isFile() ? "file" : found.isDirectory() ? "folder" : "other";
    },
    accessOf: (path) => (IS_LINUX ? statSync(path) : undefined),
    // A mounted project folder must not bring private keys into a ConfigMap.
    namesIn: (folder) =>
      readdirSync(folder)
        .filter((name) => !CREDENTIAL_FOLDERS.includes(name))
        .toSorted(),
    bytes: (path) => (statSync(path).size > MAX_DATA_BYTES ? undefined : readFileSync(path)),
  };
}

/** Compose accepts env files whose comment lines have another encoding, such as Windows-1252. */
function withReadableComments(bytes: Uint8Array): Uint8Array {
  if (isUtf8(bytes) || bytes.includes(0)) return bytes;
  const text = Buffer.from(bytes).toString("latin1");
  const replaced = text.replaceAll(/^[ \t]*#.*/gm, (line) => line.replaceAll(/[^\t -~]/g, "?"));
  return Buffer.from(replaced, "latin1");
}

/** Name of standard input, on the command line and in messages. */
export const STDIN = "-";
