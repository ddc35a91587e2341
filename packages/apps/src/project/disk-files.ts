/** Reads the files that an imported file refers to, from this machine's disk. */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { errorText } from "@sagong/base";
import { homeFolder, IS_LINUX } from "@sagong/base/real";
import { CREDENTIAL_FOLDERS } from "@sagong/base/terminal";
import { decodeText } from "@sagong/base/text-file";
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
  return {
    resolve: (folder, path) =>
      /^~(?:$|[\\/])/.test(path) ? join(homeFolder(), path.slice(1)) : resolve(folder, path),
    folderOf: (path) => resolve(path === STDIN ? "." : dirname(path)),
    // Compose accepts env files whose comment lines have another encoding, such as Windows-1252.
    text: (path) => decodeText(read(path), path, { ErrorType: ImportError, skipsComments: true }),
    documents: (path) =>
      parseSourceDocuments(decodeText(read(path), path, { ErrorType: ImportError }), path),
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

/** Name of standard input, on the command line and in messages. */
export const STDIN = "-";
